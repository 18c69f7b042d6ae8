/**
 * Remembers the peer list across restarts. {@code io.zab.protocol.control} decides what follows from an edit.
 *
 * <p>With {@code zab.follow-peers}, such an edit changes the voters:
 *
 * <ol>
 *   <li><b>Detect.</b> {@code ListHistory} compares the list with the one that {@code ListFile} stored at an earlier start. It can
 *       therefore tell an edit from a list that a later voter change has made outdated.
 *   <li><b>Agree.</b> {@code Resizer} reports the edit in a note. It waits until every listed node runs with the same list, and a
 *       majority of the voters that stay have reported an edit.
 *   <li><b>Request.</b> Each of those voters requests an ordinary voter change, because the leader may be a removed node with the old
 *       list. The protocol decides whether the change is safe. If it is not, {@code Resizer.problem} fails the readiness check.
 * </ol>
 */
@NullMarked
package io.zab.runtime.resize;

import org.jspecify.annotations.NullMarked;
