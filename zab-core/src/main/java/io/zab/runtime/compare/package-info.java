/**
 * Compares the replicas' states, and repairs one from another. Internal.
 *
 * <p>The pure {@code ReplicaControl} decides when this node compares its state, and when it is suspended, resumed or overwritten.
 * {@code ReplicaChecks} calls it and performs its {@code ReplicaEffects}. That happens on the apply thread, because a decision concerns the
 * state at one log position. This package hashes and copies the states, and writes the files.
 *
 * <ol>
 *   <li><b>Request.</b> An operator asks for a comparison, or a node starts one by itself. {@code CheckRequests} proposes its steps, and
 *       those of a repair, as no-op records. For a new process, {@code StartCheck} does so and decides its {@code Standing}. For a
 *       {@code ScannedState}, {@code ScanSchedule} starts background scans within a budget of time. {@code WriteProbes} brings one forward if
 *       the nodes' hashes of their writes drift apart.
 *   <li><b>Hash (every peer, or at a start only the voters and the new processes).</b> At the same log position, {@code Digester} takes a
 *       view of each state machine on the apply thread. Another thread hashes the views with {@code StateHash}, and the node proposes
 *       its digests.
 *   <li><b>Conclude (every peer).</b> {@code Comparison} collects the digests from the log, and gives each node a {@code Verdict}.
 *       {@code ReplicaControl} takes its own node out of service if a majority of the voters contradicts it. If a
 *       scheduled comparison has hashed only the digests, it first asks for a full one. One {@code StoredVerdict}
 *       holds what was found wrong with this node, and outlasts a restart.
 *   <li><b>Repair.</b> On an operator's request, {@code StateTransfer} streams the source's state to the target. {@code StateRepair}
 *       saves the target's state, restores the copy, and publishes it as an ordinary local snapshot.
 * </ol>
 *
 * <p>Decision 40 explains when a node stops serving, why it keeps voting, and how a repair survives a crash. It does not cover the
 * scans of databases or the probes of their writes. Rules C12 to C16 state what those guarantee, and {@code ScanSchedule} and
 * {@code WriteProbes} have their timing.
 */
@NullMarked
package io.zab.runtime.compare;

import org.jspecify.annotations.NullMarked;
