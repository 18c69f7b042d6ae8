/**
 * A bounded model checker for the production {@code Peer}.
 *
 * <p>It takes every enabled choice, visits each state once, and checks the {@linkplain io.zab.testkit.internal.invariant.cluster cluster
 * invariants} after every step. The entry points are {@link io.zab.testkit.internal.exhaustive.Exploration} and
 * {@link io.zab.testkit.internal.exhaustive.LinkGraphs}.
 *
 * <ul>
 *   <li>{@code StartState} and {@code PathBuilder} build a start state, and {@code Explorer} searches from it.
 *   <li>{@code TransitionSystem} lists each {@code Choice} in a state and applies it.
 *   <li>{@code Members} numbers the states of peers, and {@code InvariantChecker} those of the model. Both cache
 *       them in a {@code ReplayCache}.
 *   <li>{@code Copier} and {@code Fingerprint} copy and hash states by reflection, which works only on the class path.
 *   <li>{@code ElectionCheck} runs the same members in lockstep on one connectivity graph.
 * </ul>
 *
 * <p>Each exploration runs on one thread. {@code docs/internals/exhaustive.md} explains what the search omits.
 */
package io.zab.testkit.internal.exhaustive;
