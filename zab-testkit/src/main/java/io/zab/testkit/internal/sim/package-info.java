/**
 * Internal: the deterministic cluster simulator.
 *
 * <p>It runs the production protocol, applier and storage code on simulated disks, in one thread and in virtual time.
 * Start reading at {@link io.zab.testkit.internal.sim.SimCluster}.
 *
 * <ul>
 *   <li>{@code Options} derives the parameters of a run from its seed.
 *   <li>{@code Machines} runs one {@code SimProcess} per peer, connected by {@code SimNetwork}.
 *   <li>{@code Load} submits requests, and {@code Faults} injects faults.
 *   <li>{@code Operator} changes the voters, replaces observers and switches feature levels.
 *   <li>{@code ProcessHost} lets an application propose, read and set timers from inside its process.
 *   <li>{@code SimEffects} reports each peer's actions to the model, where the invariants check them.
 *   <li>{@code Liveness} checks recovery after healing.
 *   <li>{@code Timeline} and {@code Coverage} record the run.
 * </ul>
 *
 * <p>Each purpose has its own random source derived from the seed, and no code iterates over an unordered collection. A
 * seed therefore produces the same run in every JVM.
 */
@NullMarked
package io.zab.testkit.internal.sim;

import org.jspecify.annotations.NullMarked;
