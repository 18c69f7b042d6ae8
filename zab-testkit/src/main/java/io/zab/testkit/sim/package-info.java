/** The faults that {@link io.zab.testkit.SimulationBuilder} can inject. */
@NullMarked
package io.zab.testkit.sim;

import org.jspecify.annotations.NullMarked;
