/**
 * Decides whether a request enters the node, and when a proposal reaches the protocol. Internal.
 *
 * <p>The package has no thread. {@code RequestAdmission} runs on the caller's thread and admits or rejects. {@code MountGate}
 * runs in the protocol's round and holds admitted proposals back. {@code MemoryBudget} sizes the limits at the start.
 *
 * <p>The rules apply in this order. Each costs its caller something, so a change must pass the test of both sides:
 * the import finishes, and the bystander keeps its lock ({@code SlowBatchTest}, and the simulator's generated load).
 *
 * <table>
 *   <caption>The rules of admission</caption>
 *   <tr><th>Rule<th>Class<th>What it protects<th>What the caller sees
 *   <tr><td>A payload fits the cluster's limit.<td>{@code RequestAdmission}<td>Every node's buffers
 *       <td>{@code PayloadTooLargeException}
 *   <tr><td>On a low disk or with lost files, only the control lane and small commands that add nothing ({@code Footprint}) pass.<td>{@code RequestAdmission}<td>Space for the log and a snapshot
 *       <td>{@code StorageLowException}
 *   <tr><td>The node is open and in service, and the deadline is ahead.<td>{@code RequestAdmission}
 *       <td>The caller, from a wrong state or a useless wait<td>A failure at once, which names the cause
 *   <tr><td>The control lane has its own permits. A small priority command may use some, and is neither shed nor held to the lower limit.
 *       <td>{@code RequestAdmission}<td>Renewals, releases and lock requests beside an import
 *       <td>{@code OverloadedException} only when those permits are in use
 *   <tr><td>Once a proposal has expired behind a backlog, the node rejects those that would too.<td>{@code LoadShedder}
 *       <td>The state machine, from work that no caller waits for<td>{@code OverloadedException}
 *   <tr><td>The outstanding requests and their bytes have a limit.<td>{@code Permits}, {@code MemoryBudget}<td>The heap
 *       <td>{@code OverloadedException}, or a wait with {@code waitForRoom}
 *   <tr><td>After an overflow, a node with urgent operations lowers that limit: at once with {@code waitForRoom} or
 *       {@code rejectEarly}, otherwise after a follower timeout of refusals.<td>{@code Throttle}, {@code StandingBacklog}
 *       <td>Locks and jobs that queue behind the node's writes<td>The same, but sooner
 *   <tr><td>A proposal waits until its state machine's version is active, and the node's state has been compared.
 *       <td>{@code MountGate}<td>Nodes that could not apply it
 *       <td>A delay, or a {@code NotAppliedException} that names the obstacle
 *   <tr><td>The migration of the command's version has succeeded, or a later one has.<td>{@code SchemaGuard}, {@code MountGate}
 *       <td>The constraints that the command relies on<td>A {@code NotAppliedException} that names the script
 *   <tr><td>A quorum can read the command's layout.<td>{@code LayoutGuard}, {@code MountGate}<td>The nodes of an older release
 *       <td>A delay until the layouts are known, or a {@code NotAppliedException} that names the component
 *   <tr><td>A node that has overflowed passes on only what the lower limit allows. The urgent lane overtakes.
 *       <td>{@code DelayedProposals}, {@code Throttle}<td>Renewals, from a long queue in the protocol
 *       <td>A delay, or {@code DeadlinePassedException}
 *   <tr><td>While the cluster may have a session, the node passes on a quarter of a follower timeout of work per state machine.
 *       The urgent lane overtakes.<td>{@code DelayedProposals}, {@code ApplyPace}, {@code ApplyCosts}
 *       <td>Acquisitions, refutations and clients' renewals, which wait until the committed proposals are applied
 *       <td>A delay, or {@code DeadlinePassedException}
 * </table>
 *
 * <p><b>Lanes.</b> A library chooses a {@link io.zab.MountHost.Lane} for each operation, so that neither a blocked application
 * callback nor a flood of writes need delay it. The priority lane takes an ordinary permit, or else a control permit while fewer than
 * 384 are in use.
 *
 * <p><b>Pacing.</b> A node's lease renewal overtakes the committed proposals. Lock requests, the records that show a suspected node to
 * be alive, and the renewals of clients cannot do that: they wait until those proposals are applied. A long backlog could therefore
 * cost a healthy process its locks, so a node paces its proposals to keep the backlog short. Only reads and the urgent lane overtake a
 * delayed proposal, because a release must follow the writes that its lock protected.
 *
 * <p>A node also paces while it cannot know of sessions: while it is not ready, or skips a mount. A node that is much slower than the
 * quorum still loses its session, because the leader slows down for it only so far (decision 20).
 */
@NullMarked
package io.zab.runtime.admission;

import org.jspecify.annotations.NullMarked;
