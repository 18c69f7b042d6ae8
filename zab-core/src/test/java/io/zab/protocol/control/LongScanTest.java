package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.replica.ReplicaControl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LongScanTest {
    private final ModelCluster cluster = new ModelCluster(1);

    private void run(int seconds) {
        IntStream.range(0, seconds).forEach(_ -> cluster.runOneSecond());
    }

    private ModelReplica replica(int id) {
        return cluster.running.get(PeerId.of(id)).replica;
    }

    @Test
    void comparisonWaitsForASlowerScanButNotForAHungOne() {
        cluster.faulty = false;
        List.of(1, 2, 3).forEach(id -> cluster.restart(PeerId.of(id), 1, cluster.voters));
        run(3);
        List<Runnable> first = new ArrayList<>();
        List<Runnable> second = new ArrayList<>();
        replica(1).scans = first::add;
        replica(2).scans = second::add;
        replica(3).scans = _ -> {};
        ReplicaControl control = replica(1).control;

        replica(1).compare(true);
        run(35);
        control.hashed(Duration.ofSeconds(35).toNanos(), ComparisonKind.FULL);
        first.forEach(Runnable::run);
        run(10);
        assertThat(control.fullResultAfter(Zxid.NONE)).isNull();

        second.forEach(Runnable::run);
        run(65);
        assertThat(control.fullResultAfter(Zxid.NONE).unchecked()).containsExactly(PeerId.of(3));
    }
}
