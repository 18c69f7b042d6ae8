/** The code that runs in a measured JVM: the voters of each system, and the load on them. */
@NullMarked
package io.zab.benchmarks.voter;

import org.jspecify.annotations.NullMarked;
