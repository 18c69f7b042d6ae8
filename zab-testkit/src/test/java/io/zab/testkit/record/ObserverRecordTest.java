package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.Replicated;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An observer has a record that not all voters have. */
@Tag("integration")
@Timeout(120)
class ObserverRecordTest {
    private static final Duration WAIT = Duration.ofMinutes(10);

    record Notes(Map<String, String> texts) {}

    private final Set<Integer> without = ConcurrentHashMap.newKeySet();

    private TestCluster<Replicated<Notes>> start() {
        without.addAll(Set.of(1, 2, 3));
        return TestCluster.start(3, (id, builder) -> {
            Replicated<Notes> notes = Replicated.of(1, "notes", Notes.class);
            builder.mount(Replicated.of(2, "other", Notes.class).mount());
            if (!without.contains(id)) {
                builder.mount(notes.mount());
            }
            return notes;
        });
    }

    private static CompletableFuture<Void> write(Replicated<Notes> notes, Duration deadline) {
        return notes.execute(all -> all.texts().put("a", "b"), deadline);
    }

    @Test
    void firstUpdateFailsBeforeItsDeadlineIfNoVoterHasTheRecord() {
        try (var cluster = start()) {
            Replicated<Notes> notes = cluster.get(cluster.addObserver());

            assertThat(failureOf(write(notes, WAIT)))
                    .isExactlyInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll("the voters run without the record", "notes");
        }
    }

    @Test
    void updateWaitsForARolloutThatHasBegun() {
        try (var cluster = start()) {
            int first = cluster.others(cluster.awaitLeader()).getFirst();
            upgrade(cluster, first);
            int observer = cluster.addObserver();
            cluster.await(() -> cluster.node(observer).status().ready());

            assertThat(failureOf(write(cluster.get(observer), Duration.ofSeconds(1))))
                    .isInstanceOf(DeadlinePassedException.class);
            CompletableFuture<Void> waiting = write(cluster.get(observer), WAIT);
            Set.copyOf(without).forEach(id -> upgrade(cluster, id));

            waiting.join();
            assertThat(cluster.get(first).read().join().texts()).containsKey("a");
        }
    }

    private void upgrade(TestCluster<?> cluster, int id) {
        cluster.stop(id);
        without.remove(id);
        cluster.start(id);
        cluster.await(() -> cluster.node(id).status().ready());
    }
}
