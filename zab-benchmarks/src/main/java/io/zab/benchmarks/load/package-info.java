/** Generates closed-loop load and records its rate and latency. */
@NullMarked
package io.zab.benchmarks.load;

import org.jspecify.annotations.NullMarked;
