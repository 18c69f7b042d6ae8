/**
 * Several state machines on one log. Internal.
 *
 * <p>{@code MountTable} routes each transaction to its state machine, and writes one {@code SnapshotSection} for each.
 * {@code io.zab.protocol.control} decides when a version may be used.
 */
@NullMarked
package io.zab.runtime.mount;

import org.jspecify.annotations.NullMarked;
