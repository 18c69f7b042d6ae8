/** Compares the replicated logs of zab, ZooKeeper and JGroups-raft, each in JVMs of its own. */
@NullMarked
package io.zab.benchmarks.replication;

import org.jspecify.annotations.NullMarked;
