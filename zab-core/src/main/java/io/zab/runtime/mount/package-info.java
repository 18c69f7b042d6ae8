/**
 * Several state machines on one log. Internal.
 *
 * <p>The protocol only carries each record's mount id, and reports announcements and registrations through {@code Applier}. The rest is
 * in the runtime and in {@code io.zab.protocol.control}:
 *
 * <table>
 *   <caption>The classes of a mount</caption>
 *   <tr><th>Class<th>Thread<th>Job
 *   <tr><td>{@code NodeMountHost}<td>the caller's<td>Submits a mount's encoded commands and read barriers.
 *   <tr><td>{@code MountGate}<td>protocol
 *       <td>Holds a proposal back until the version that it needs is active, and until {@code DelayedProposals} lets it pass.
 *   <tr><td>{@code LayoutGuard}<td>protocol<td>Refuses a command if the voters that can decode it are no quorum, or if a quorum
 *       would misread it. Stops an empty node that would misread its leader.
 *   <tr><td>{@code MountActivation}<td>protocol<td>Collects announcements, and decides when to announce and when to propose an activation.
 *   <tr><td>{@code VoterCandidates}<td>protocol<td>Keeps a node from becoming a voter unless it can apply the log.
 *   <tr><td>{@code MountTable}<td>apply<td>Holds the active versions, which are replicated state. Routes each transaction, takes all
 *       snapshot views at one zxid, and writes one {@code SnapshotSection} for each state machine.
 *   <tr><td>{@code OpenViews}<td>any<td>Tracks each view until its {@code writeTo} ends, and gives an unneeded view a stream that throws.
 *       A restore cancels all views and waits for them, with a warning every 30 s. A cancelled backup begins again.
 *   <tr><td>{@code MountEvents}<td>protocol, network or the one that closes the node
 *       <td>Calls each {@code MountListener} directly, without the callback executor.
 * </table>
 *
 * <p>The leader proposes an activation, because only it is connected to every observer that follows the log. During a voter change it
 * waits for the old and the new voters. Applying that record updates {@code MountTable}, which reports it to {@code Control}.
 * {@code MountGate} then releases the held proposals. Decision 29 gives the steps, and {@code docs/internals/formats.md} the bytes.
 */
@NullMarked
package io.zab.runtime.mount;

import org.jspecify.annotations.NullMarked;
