/**
 * What becomes of a cluster whose data directories are deleted, put back and copied beyond all that it bears (rules B9, B10): an epoch may be led twice, so there
 * is no model of what is true. {@link io.zab.testkit.copies.Mishandled} plays that in {@code Rounds}; {@code StoredPeer} is one machine in it: the production protocol and
 * storage, without threads, held to its {@linkplain io.zab.testkit.duty duties}. {@code Drive} is its disk.
 */
@NullMarked
package io.zab.testkit.copies;

import org.jspecify.annotations.NullMarked;
