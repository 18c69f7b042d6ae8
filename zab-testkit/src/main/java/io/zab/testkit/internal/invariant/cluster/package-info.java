/**
 * Internal: the cluster invariants that the simulator checks. Not intended for applications.
 *
 * <p>Each invariant is a small class that observes the {@linkplain io.zab.testkit.internal.model.Model model} and throws a
 * {@code Violation}. {@link io.zab.testkit.internal.invariant.cluster.Predicates} lists all of them. The classes are not thread-safe.
 */
@NullMarked
package io.zab.testkit.internal.invariant.cluster;

import org.jspecify.annotations.NullMarked;
