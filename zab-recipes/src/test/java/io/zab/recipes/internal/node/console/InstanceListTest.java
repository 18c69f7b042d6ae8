package io.zab.recipes.internal.node.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.node.InstanceReporter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InstanceListTest {
    private final ScriptedCluster cluster = new ScriptedCluster();

    InstanceListTest() {
        cluster.zab(3).process().setApplication(new Application("sender", "", ""));
        List.of(1, 2, 3)
                .forEach(id -> new InstanceReporter(cluster.node(id).recipes, () -> "host-" + id, "9.9").start());
    }

    private List<Map<String, Object>> instances() {
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(2));
        return InstanceList.read(cluster.node(1).recipes)
                .map(row -> row.json().get())
                .toList();
    }

    @Test
    void instancesWithAndWithoutASessionAreListedAndThenWriteNothing() {
        cluster.await(cluster.zab(2).lock("ledger").acquire());

        assertThat(instances())
                .extracting("host", "version", "application", "holds")
                .containsExactlyInAnyOrder(
                        tuple("host-2", "9.9", null, List.of("lock ledger")),
                        tuple("host-3", "9.9", "sender", List.of()));
        int records = cluster.logSize();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void processWithNothingToReportRemovesTheRowOfItsPredecessor() {
        assertThat(instances()).hasSize(1);
        cluster.restart(3);
        new InstanceReporter(cluster.node(3).recipes, () -> "host-3", "9.9").start();
        assertThat(instances()).isEmpty();
    }

    @Test
    void instanceIsListedOnlyWhileItIsConnected() {
        assertThat(instances()).hasSize(1);
        cluster.node(3).connected = false;
        assertThat(instances()).isEmpty();
        cluster.node(3).connected = true;
        assertThat(instances()).hasSize(1);
    }
}
