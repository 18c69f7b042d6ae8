/**
 * Internal: runs many simulations and shrinks their failures. Not intended for applications.
 *
 * <p>A {@link io.zab.testkit.internal.run.Plan} identifies one run, and {@code Worlds} creates its simulation. A
 * {@code Campaign} runs a plan for many seeds on several threads; each run stays on one thread. {@code Shrinker}
 * reduces a {@code Failure} to a {@code Shrunk} report with a short trace and a replay command.
 */
@NullMarked
package io.zab.testkit.internal.run;

import org.jspecify.annotations.NullMarked;
