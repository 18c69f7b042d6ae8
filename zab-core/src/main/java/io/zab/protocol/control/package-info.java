/**
 * The decisions that nodes make together on top of the log (the C rules). Internal, and as pure as {@code io.zab.protocol}.
 *
 * <p>Start with {@code Control}. It decides which version becomes active, which node may vote or write to mount 0, and when an edit of the
 * peer list changes the voters. {@code ControlDriver} calls it in the protocol's rounds, and performs its {@code ControlEffects}. The package
 * {@code io.zab.protocol.replica} builds on it to compare the replicas.
 *
 * <p>Nodes exchange an {@code Announcement} through the log, in a no-op record, and a {@code Note} over a link. {@code ApplyThread} decodes the
 * first, and {@code LinkInputs} the second.
 *
 * <table>
 *   <caption>What nodes exchange</caption>
 *   <tr><th>Subject<th>Carried by<th>Classes
 *   <tr><td>A node announces its mounts and their versions<td>No-op records
 *       <td>{@code MountActivation}, {@code RequestedActivation}, {@code VoterCandidates}
 *   <tr><td>Nodes compare their states<td>No-op records<td>{@code CheckRecord}, {@code ReplicaControl}
 *   <tr><td>A follower passes a voter change to the leader<td>Notes<td>{@code ChangeRelay}
 *   <tr><td>A node passes {@code moveLeadership} to the leader<td>Notes<td>{@code TransferRelay}
 *   <tr><td>A leader reports how far it has applied the log, or seeks a successor once it has lagged for a lease<td>Notes
 *       <td>{@code LeaseDriver}, {@code LeaseBarriers}, {@code LeaderLag}
 *   <tr><td>A node states its abilities, and whether it is in service<td>Notes<td>{@code Control}, {@code NoteLinks}
 *   <tr><td>A node reports an edit of its peer list<td>Notes<td>{@code Resizer}
 *   <tr><td>A voter holds an upgrade back, or an operator finishes it<td>Notes<td>{@code HoldPolicy}, {@code Upgrades}
 *   <tr><td>A node states the layouts of its commands<td>Notes<td>{@code LayoutGuard}
 *   <tr><td>A node states the size of its heap<td>Notes<td>{@code HeapNotes}, {@code RecordLimit}
 *   <tr><td>A node reports lost files<td>Notes<td>{@code FileLosses}
 *   <tr><td>A node asks for a higher payload limit<td>Notes<td>{@code Control}, {@code PayloadAgreement}
 *   <tr><td>A node asks whether a failed command was rejected everywhere<td>Notes
 *       <td>{@code FailureVotes}, {@code FailureRound}, {@code FailureChecks}, {@code HeldAnswers}
 *   <tr><td>A node copies another's state for a repair<td>Notes<td>{@code StateTransfer}
 * </table>
 */
@NullMarked
package io.zab.protocol.control;

import org.jspecify.annotations.NullMarked;
