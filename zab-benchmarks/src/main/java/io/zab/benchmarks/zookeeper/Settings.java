package io.zab.benchmarks.zookeeper;

import java.time.Duration;
import java.util.List;

/** The checked options of {@link ZookeeperCommand}, which describes them. */
record Settings(
        Duration warmUp,
        Duration measured,
        int repetitions,
        int watchers,
        int sessions,
        Duration idle,
        int nodes,
        int snapshotEvery,
        List<String> jvmOptions) {}
