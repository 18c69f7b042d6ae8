/** The measured operations. Each workload also checks its results. */
@NullMarked
package io.zab.benchmarks.workload;

import org.jspecify.annotations.NullMarked;
