/**
 * ZAB as a deterministic state machine. This package holds what a peer and its driver exchange, and the sub-packages decide.
 * All of them are internal. The driver is {@code io.zab.runtime}, or a simulator.
 *
 * <p>Nothing here has its own clock, file, socket or random source, so the same inputs always produce the same effects.
 * Start reading at {@code peer.Peer} for the inputs, and at {@link io.zab.protocol.Effects} for the outputs. Each layer uses
 * only those below it, and the three roles do not use each other:
 *
 * <pre>
 *   peer                       takes the inputs, and changes the role
 *   election follower leader   the roles: who leads, what a follower accepts, and when a write commits
 *   sync                       makes one log equal to another: truncation, records and snapshots
 *   state                      what all roles share: the accepted epoch, the links and the pending requests
 *   history                    the log, its commit point, its voting members and what is durable
 *   (this package)             settings, requests, outcomes, the status and the effects
 * </pre>
 *
 * <p>{@code control}, {@code replica} and {@code ondisk} are separate state machines on top of the log. They decide on
 * activation and resizing, on comparisons, and on a node's database.
 *
 * <p>The driver also calls three classes here: {@code Applier} decides which records take effect, {@code PendingReads} when a
 * read may run, and {@code LeaseBarriers} how much of the log a lease renewal waits for.
 *
 * <table>
 *   <caption>Terms for a reader who knows Raft</caption>
 *   <tr><th>Raft<th>Here
 *   <tr><td>term and index<td>zxid: an epoch, and a counter that restarts in each epoch
 *   <tr><td>stored term and vote<td>the accepted epoch and its leader ({@code Promise}); an election's votes are not stored
 *   <tr><td>a new leader's no-op entry<td>epoch record {@code (e,0)}
 *   <tr><td>non-voter<td>learner (a voter whose new directory awaits its promotion), or observer (in no configuration)
 * </table>
 *
 * <p>Comments cite the rules in {@code docs/internals/rules.md} by id, such as B3. {@code architecture.md} there traces a write
 * and a failover, and {@code paper.md} lists the departures from Junqueira, Reed and Serafini, "Zab: High-performance broadcast
 * for primary-backup systems", DSN 2011. {@code LocalCluster} in the tests runs several peers on one thread, for a debugger.
 */
@NullMarked
package io.zab.protocol;

import org.jspecify.annotations.NullMarked;
