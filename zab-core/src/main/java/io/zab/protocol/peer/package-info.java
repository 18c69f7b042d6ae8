/**
 * Passes a driver's inputs to the current role, and changes the role. Start reading at {@link io.zab.protocol.peer.Peer}.
 *
 * <pre>
 *   tick, message, link, stored, applied, request ──▶ Peer ──▶ role ──▶ Transition, calls on Effects
 *                        ▲                                                     │
 *                        └──────────────── io.zab.runtime, or a simulator ◀────┘
 * </pre>
 *
 * <p>A peer starts as {@code Stopped}, then looks for a leader, and then follows or leads. A role that ends returns to the
 * election, unless the peer stops. After a crash, a peer knows only its accepted epoch, its log and its snapshot
 * ({@link io.zab.message.Recovered}). It stores neither votes nor the current commit point.
 *
 * <p>The other classes work in every role:
 *
 * <ul>
 *   <li>{@code SnapshotPublisher} compacts the log, and {@code LogRetention} keeps it for lagging voters.
 *   <li>{@code GracefulShutdown} finishes requests and transfers leadership before the peer stops.
 *   <li>{@code LeaderLag} decides when a leader with a backlog hands over.
 *   <li>{@code OrphanCheck} stops a peer whose cluster was replaced.
 *   <li>{@code IdleDetector} decides whether the driver may sleep until the next heartbeat.
 *   <li>{@code StatusBuilder} and {@code Replicas} report on this peer and the others.
 * </ul>
 */
@NullMarked
package io.zab.protocol.peer;

import org.jspecify.annotations.NullMarked;
