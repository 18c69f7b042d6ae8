/**
 * Passes a driver's inputs to the current role, and changes the role. Start reading at {@link io.zab.protocol.peer.Peer}.
 *
 * <pre>
 *   tick, message, link, stored, applied, request ──▶ Peer ──▶ role ──▶ Transition, calls on Effects
 *                        ▲                                                     │
 *                        └──────────────── io.zab.runtime, or a simulator ◀────┘
 * </pre>
 *
 * <p>Each round calls {@code tick}, delivers the inputs and calls {@code endOfInput}. Messages and link changes go to the role at
 * once. Requests wait in the shared state until the role takes them in {@code endOfInput}, which also checks the timeouts.
 *
 * <p>A peer starts as {@code Stopped}, then looks for a leader, and then follows or leads. A role that ends returns to the
 * election, unless the peer stops. After a crash, a peer knows only its accepted epoch, its log and its snapshot
 * ({@link io.zab.message.Recovered}). It stores no votes, and recovers only a lower bound of the commit point.
 *
 * <p>The other classes outlast a role:
 *
 * <ul>
 *   <li>{@code SnapshotPublisher} compacts the log. On a node with a database, {@code LogRetention} keeps it for lagging voters.
 *   <li>{@code GracefulShutdown} finishes requests and transfers leadership before the peer stops.
 *   <li>The driver calls {@code LeaderLag}, which transfers leadership if the leader applies too late to keep leases alive.
 *   <li>{@code RollbackReports} sends and handles the reports that a data directory was rolled back.
 *   <li>{@code OrphanCheck} stops a stateless observer whose cluster was replaced.
 *   <li>{@code IdleDetector} decides whether the driver may sleep until the next heartbeat.
 *   <li>{@code StatusBuilder} and {@code Replicas} report on this peer and the others.
 * </ul>
 */
@NullMarked
package io.zab.protocol.peer;

import org.jspecify.annotations.NullMarked;
