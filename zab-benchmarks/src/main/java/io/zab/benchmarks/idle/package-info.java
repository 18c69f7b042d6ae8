/** Measures what an idle node costs: the wake-ups of zab's threads, and CPU time. */
@NullMarked
package io.zab.benchmarks.idle;

import org.jspecify.annotations.NullMarked;
