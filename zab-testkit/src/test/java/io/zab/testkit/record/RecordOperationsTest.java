package io.zab.testkit.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Replicated;
import io.zab.Storage;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A record works wherever a mount does. */
@Tag("integration")
@Timeout(120)
class RecordOperationsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir
    Path temp;

    private static Map<String, Long> load(Path source) {
        Replicated<Shop> shop = Replicated.of(1, "shop", Shop.class);
        Backups.load(source, shop.mount());
        return shop.readLocal().join().counts();
    }

    @Test
    void observerUpdatesReadsAndWaits() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            int id = cluster.addObserver();
            cluster.awaitReady(id);
            Replicated<Shop> observer = cluster.get(id);
            var twice = observer.await(
                    shop -> Optional.ofNullable(shop.counts().get("a")).filter(count -> count == 2), WAIT);

            observer.update(shop -> shop.add("a")).join();
            cluster.get(1).update(shop -> shop.add("a")).join();

            assertThat(twice.join()).isEqualTo(2);
            assertThat(observer.read().join().counts()).containsEntry("a", 2L);
        }
    }

    @Test
    void backupLoadsAndRestoresACluster() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            cluster.get(1).update(shop -> shop.add("a")).join();
            Path backup = temp.resolve("backup");
            cluster.node(2).admin().backup(backup, WAIT).join();
            cluster.get(1).update(shop -> shop.add("lost")).join();

            cluster.restore(backup);
            cluster.get(3).update(shop -> shop.add("a")).join();

            assertThat(load(backup)).isEqualTo(Map.of("a", 1L));
            assertThat(cluster.get(1).read().join().counts()).isEqualTo(Map.of("a", 2L));
            cluster.assertStateSurvivesRestore();
        }
    }

    @Test
    void directoryOfAStoppedNodeLoadsAndIsSalvaged() {
        Path directory = temp.resolve("node");
        try (var cluster =
                TestCluster.start(1, (_, builder) -> Shop.addTo(builder.storage(Storage.directory(directory))))) {
            cluster.get(1).update(shop -> shop.add("a")).join();
            cluster.node(1).admin().takeSnapshot(WAIT).join();
            cluster.get(1).update(shop -> shop.add("b")).join();
            cluster.stop(1);
        }
        Path salvaged = temp.resolve("salvaged");

        Backups.salvage(
                directory, null, List.of(Replicated.of(1, "shop", Shop.class).mount()), salvaged);

        assertThat(List.of(load(directory), load(salvaged))).containsOnly(Map.of("a", 1L, "b", 1L));
    }
}
