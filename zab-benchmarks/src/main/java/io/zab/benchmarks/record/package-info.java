/** Measures the updates of a replicated record beside a state machine's commands, and beside JGroups-raft and ZooKeeper. */
@NullMarked
package io.zab.benchmarks.record;

import org.jspecify.annotations.NullMarked;
