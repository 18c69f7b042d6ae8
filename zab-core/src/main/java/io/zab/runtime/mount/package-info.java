/**
 * Several state machines on one log. Internal.
 *
 * <p>{@code MountTable} routes each transaction to its state machine, and writes one {@code SnapshotSection} for each.
 * {@code MountActivation} decides when a version may be used, and {@code VoterCandidates} whether a node has the state
 * machines that a voter needs.
 */
@NullMarked
package io.zab.runtime.mount;

import org.jspecify.annotations.NullMarked;
