/** Measures the updates of a replicated record beside a state machine's commands, and beside ZooKeeper's conditional writes. */
@NullMarked
package io.zab.benchmarks.record;

import org.jspecify.annotations.NullMarked;
