/** Measures jobs beside saturating writers, and in large numbers. */
@NullMarked
package io.zab.benchmarks.jobs;

import org.jspecify.annotations.NullMarked;
