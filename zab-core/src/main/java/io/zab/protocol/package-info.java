/**
 * One ZAB peer as a deterministic state machine. This package is internal; the runtime and the testkit use it.
 *
 * <p>Nothing here has its own clock, file, socket or random source, so the same inputs always produce the same effects.
 * A peer is used by one thread at a time. After a crash it knows only what {@link io.zab.message.Recovered} holds: the
 * accepted epoch, the log and the snapshot. Votes and the current commit point are not stored. The package depends only
 * on the value types of {@code io.zab} and {@code io.zab.message}.
 *
 * <pre>
 *   tick, message, link, stored, applied, request ──▶ Peer ──▶ role ──▶ next role, calls on Effects
 *                        ▲                                                     │
 *                        └──────────────── io.zab.runtime, or a simulator ◀────┘
 * </pre>
 *
 * <p>Start reading at {@link io.zab.protocol.Peer} and {@link io.zab.protocol.Effects}, then {@code PeerContext},
 * {@code History} and the roles. {@code LocalCluster} in the tests runs several peers on one thread, which suits a
 * debugger. {@code docs/internals/architecture.md} traces one transaction and one failover through these classes.
 * Comments cite the protocol rules in {@code docs/internals} by id (A1, B3, G6, ...).
 *
 * <h2>Driver interface</h2>
 *
 * <ul>
 *   <li>{@code Peer}, {@code Effects}: the inputs and the outputs. {@code NoOpEffects} ignores the outputs.
 *   <li>{@code PeerSettings}, {@code PeerStatus}: the settings and the observable state. {@code SettingsCheck} checks
 *       the settings against the log. {@code DriverSettings} describes the driver and the application.
 *   <li>{@code WriteRequest}, {@code ReadRequest}, {@code TransferRequest}: an application's write, read and
 *       leadership transfer.
 *   <li>{@code ChangeRequest}, {@code ChangeOutcome}, {@code PeerMembers}: a voter change, its outcome and the members.
 *   <li>{@code Outcome}, {@code Dropped}, {@code Mark}: request outcomes, drop reasons and coverage marks.
 *   <li>{@code Applier}, {@code PendingReads}: decide which records take effect and when a read may run. The driver
 *       calls them on its apply thread.
 *   <li>{@code DriverControl}: lets the testkit pause and crash a running node.
 *   <li>{@code InvariantBrokenException}: thrown by the always-on checks of {@code Invariant}.
 * </ul>
 *
 * <h2>Roles</h2>
 *
 * <p>{@code Looking}, {@code Following}, {@code Leading} and {@code Stopped} extend {@code PeerRole}. A role handles an
 * input and returns a {@code Transition}.
 *
 * <h2>Election</h2>
 *
 * <ul>
 *   <li>{@code ElectionState}: leaders to skip, the candidate back-off and the highest accepted epoch seen.
 *   <li>{@code ElectionSuspension}: prevents repeating an attempt to lead that is bound to fail.
 *   <li>{@code ElectionDiagnostics}: explains to operators why there is no leader.
 * </ul>
 *
 * <h2>Leader</h2>
 *
 * <ul>
 *   <li>{@code LeaderAdmission}, {@code Followers}, {@code FollowerProgress}: admit and track followers.
 *   <li>{@code Discovery}, {@code Adoption}: choose the epoch and the history, and fetch a follower's newer history.
 *   <li>{@code LeaderRollbackCheck}, {@code LeaderCommitCheck}: detect rolled-back directories and lost commits.
 *   <li>{@code Synchronisation}, {@code LeaderBootstrap}: append the epoch record and replicate it to a quorum. In a
 *       new cluster that record carries the first configuration.
 *   <li>{@code LeaderReplication}: sends records and heartbeats.
 *   <li>{@code Broadcast}, {@code LeaderBatcher}: batch requests, advance the commit point and monitor the quorum.
 *   <li>{@code GroupCommit}, {@code FreshSnapshots}: let requests wait for others, and empty peers for a snapshot.
 *   <li>{@code VoterWindows}, {@code RoundTrips}: size the followers' windows and time their replies.
 *   <li>{@code LeaderDiskCheck}, {@code PayloadLimit}: give way on a stalled disk, and raise the payload limit.
 *   <li>{@code ReadRounds}: confirms leadership for linearizable reads.
 *   <li>{@code LeaderTransfer}: transfers leadership to a follower that has caught up.
 *   <li>{@code LearnerPromotion}, {@code LeaderRecords}: register a peer's new data directory as a voting member.
 *   <li>{@code LeaderChanges}, {@code ChangeGuards}, {@code LeaderRemoval}: add and remove voters.
 *   <li>{@code ObserverAdmission}, {@code ObserverSnapshots}: admit observers and limit their snapshot transfers.
 * </ul>
 *
 * <h2>History</h2>
 *
 * <ul>
 *   <li>{@code History}: the index of the log and a cache of recent batches.
 *   <li>{@code HistorySender}, {@code HistoryReceiver}: replicate a log from leader to follower, or in the other
 *       direction during an adoption.
 *   <li>{@code ApplyFeed}: the application's cursor over the log.
 *   <li>{@code ApplyHealth}: whether the application is stalled, and the election priority that follows from it.
 *   <li>{@code CatchUp}: whether a restore or a long replay keeps the peer from serving as a leader.
 *   <li>{@code PendingLogReads}: disk reads in flight.
 *   <li>{@code SnapshotPublisher}: publishes local snapshots and compacts the log.
 *   <li>{@code LogRetention}, {@code Replicas}: keep the log for lagging voters, and track how far they are.
 * </ul>
 *
 * <h2>State that survives role changes</h2>
 *
 * <ul>
 *   <li>{@code PeerContext}: the accepted epoch, the clocks and references to the shared state.
 *   <li>{@code Membership}: the voting members; decides every quorum.
 *   <li>{@code Links}, {@code Notifier}, {@code LinkMonitor}: the live links, and notifications and pings over them.
 *   <li>{@code DurableGate}: holds back acknowledgements until the log is durable.
 *   <li>{@code Submissions}, {@code ReadBarriers}, {@code TransferWaiters}: the application's unfinished writes, reads
 *       and transfer requests.
 *   <li>{@code RollbackTracker}: observations of other peers' data directories.
 *   <li>{@code GracefulShutdown}: finishes requests and transfers leadership before the peer stops.
 *   <li>{@code BootstrapGuard}, {@code SoleVoterGuard}, {@code OrphanCheck}: keep a peer out of the wrong cluster,
 *       given its {@code IdentitySettings} and each {@code ForeignNode}.
 *   <li>{@code IdleDetector}: whether the driver may sleep until the next heartbeat.
 *   <li>{@code LeaseBarriers}: how much of the log a lease renewal must wait for.
 *   <li>{@code LeaderLag}: when a leader with a backlog hands over.
 * </ul>
 *
 * <h2>Source</h2>
 *
 * <p>Junqueira, Reed, Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011.
 * {@code docs/internals/paper.md} maps its properties to these classes, and lists the departures from it.
 */
@NullMarked
package io.zab.protocol;

import org.jspecify.annotations.NullMarked;
