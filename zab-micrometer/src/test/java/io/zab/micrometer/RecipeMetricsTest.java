package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.work.WorkHandler;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RecipeMetricsTest {
    private static final WorkHandler IDLE = new WorkHandler() {
        @Override
        public void start(String item, Hold hold) {}

        @Override
        public CompletionStage<?> stop(String item) {
            return CompletableFuture.completedFuture(null);
        }
    };

    private final MeterRegistry registry = new SimpleMeterRegistry();

    private static TestCluster<Coordination> start(int size) {
        return TestCluster.start(size, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofHours(1)));
            builder.mount(zab.mount());
            return zab;
        });
    }

    private int gauge(String meter, String name, String... tags) {
        return (int) registry.get(meter).tag("name", name).tags(tags).gauge().value();
    }

    @Test
    void namedRecipesHaveTheirOwnSeriesAndTheRestShareOne() throws Exception {
        try (TestCluster<Coordination> cluster = start(3);
                RecipeMetrics metrics =
                        new RecipeMetrics(cluster.node(1), cluster.get(1), List.of("billing", "mail", "shards"))) {
            metrics.bindTo(registry);
            int meters = registry.getMeters().size();
            Coordination zab = cluster.get(1);
            cluster.get(2).lock("billing").acquireBlocking();
            var _ = zab.lock("billing").acquire();
            zab.election("chief").campaign().get();
            for (int i = 0; i < 5; i++) {
                zab.lock("order-" + i).acquireBlocking();
                zab.queue(i < 2 ? "mail" : "reply-" + i, Codec.strings())
                        .offer("x")
                        .get();
                zab.workGroup(i < 4 ? "shards" : "unstaffed")
                        .put("item-" + i, 1)
                        .get();
            }
            zab.workGroup("shards").join(1, IDLE);
            cluster.await(() -> gauge("zab.work.owned", "shards") == 4);

            assertThat(gauge("zab.locks.held", "billing")).isZero();
            assertThat(gauge("zab.locks.waiters", "billing")).isEqualTo(1);
            assertThat(gauge("zab.locks.held", "(other)")).isEqualTo(5);
            assertThat(gauge("zab.locks.waiters", "(other)")).isZero();
            assertThat(gauge("zab.queue.depth", "mail", "state", "ready")).isEqualTo(2);
            assertThat(gauge("zab.queue.depth", "(other)", "state", "ready")).isEqualTo(3);
            assertThat(gauge("zab.work.unowned", "(other)")).isEqualTo(1);
            assertThat(registry.getMeters()).hasSize(meters);
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void jobsReportTheirRunsAndTheirState() throws Exception {
        try (TestCluster<Coordination> cluster = start(1);
                RecipeMetrics metrics = new RecipeMetrics(cluster.node(1), cluster.get(1), List.of("report"))) {
            metrics.bindTo(registry);
            Coordination zab = cluster.get(1);
            Schedule rarely = Schedule.every(Duration.ofDays(36_500));
            CountDownLatch finish = new CountDownLatch(1);
            zab.job("report", rarely).run(_ -> finish.await());
            zab.job("broken", rarely).run(_ -> {
                throw new IllegalStateException("expected by the test");
            });
            zab.job("old", rarely).pause().get();
            zab.jobControl("report").trigger().get();
            zab.jobControl("broken").trigger().get();

            cluster.await(() -> gauge("zab.jobs.running", "report") == 1
                    && gauge("zab.jobs.runs", "(other)", "outcome", "failed") == 1);
            assertThat(gauge("zab.jobs.running", "(other)")).isZero();
            assertThat(gauge("zab.jobs.paused", "(other)")).isEqualTo(1);
            assertThat(gauge("zab.jobs.undeployed", "(other)")).isEqualTo(1);
            assertThat(gauge("zab.jobs.last.success", "report")).isZero();

            finish.countDown();
            cluster.await(() -> gauge("zab.jobs.runs", "report", "outcome", "succeeded") == 1);
            assertThat(gauge("zab.jobs.runs", "(other)", "outcome", "succeeded"))
                    .isZero();
            assertThat(gauge("zab.jobs.last.success", "report")).isPositive();
        }
    }

    @Test
    void rejectsTooManyNamesAndTheReservedOne() {
        try (TestCluster<Coordination> cluster = start(1)) {
            List<String> many = IntStream.range(0, 101).mapToObj(i -> "n" + i).toList();

            assertThatThrownBy(() -> new RecipeMetrics(cluster.node(1), cluster.get(1), many))
                    .hasMessageContaining("101 recipe names were given, but at most 100");
            assertThatThrownBy(() -> new RecipeMetrics(cluster.node(1), cluster.get(1), List.of("(other)")))
                    .hasMessageContaining("Leave it out");
        }
    }

    @Test
    void memoryGaugesShowTheStateAndItsLimit() throws Exception {
        try (TestCluster<Coordination> cluster = start(1);
                RecipeMetrics metrics = new RecipeMetrics(cluster.node(1), cluster.get(1))) {
            metrics.bindTo(registry);
            cluster.get(1).config().put("key", new byte[100_000]).get();

            assertThat(registry.get("zab.recipes.memory.used").gauge().value()).isBetween(100_000.0, 102_000.0);
            assertThat(registry.get("zab.recipes.memory.evictable").gauge().value())
                    .isZero();
            assertThat(registry.get("zab.recipes.memory.limit").gauge().value()).isEqualTo((double) Limits.TOTAL_BYTES);
        }
    }

    @Test
    void discoveryNamesTheLongestQueuesUpToABound() throws Exception {
        try (TestCluster<Coordination> cluster = start(3);
                RecipeMetrics metrics = new RecipeMetrics(cluster.node(1), cluster.get(1))) {
            metrics.bindTo(registry);
            IntStream.range(0, 110)
                    .mapToObj(
                            i -> cluster.get(1).queue("q" + i, Codec.strings()).offer("a"))
                    .toList()
                    .forEach(CompletableFuture::join);
            metrics.discoverNames();
            cluster.get(1).queue("z", Codec.strings()).offer("a").get();
            cluster.get(1).queue("z", Codec.strings()).offer("b").get();
            metrics.discoverNames();

            assertThat(registry.get("zab.queue.depth")
                            .tags("queue", "z", "state", "ready")
                            .gauge()
                            .value())
                    .isEqualTo(2);
            assertThat(registry.get("zab.queue.depth")
                            .tags("queue", "(other)", "state", "ready")
                            .gauge()
                            .value())
                    .isEqualTo(11);
            assertThat(registry.get("zab.queue.oldest.age").gauges()).hasSize(100);
        }
        assertThat(registry.getMeters()).isEmpty();
    }
}
