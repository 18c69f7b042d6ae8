package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.console.Backlog;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AlertSeriesTest {
    private static final Schedule DAILY = Schedule.every(Duration.ofDays(1));

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final TestCluster<Coordination> cluster = TestCluster.start(3, builder -> {
        Coordination recipes =
                Coordination.create(CoordinationOptions.defaults().lease(Duration.ofHours(1)));
        builder.mount(recipes.mount());
        return recipes;
    });
    private final Coordination zab = cluster.get(1);
    private final RecipeMetrics metrics = new RecipeMetrics(cluster.node(1), zab);
    private Runnable beforeScrape = () -> {};

    @BeforeEach
    void bind() {
        metrics.bindTo(registry);
        // A new cluster records the times of offers only after its first upgrade record.
        RecipeNode node = RecipeNode.of(zab);
        cluster.await(() -> node.process().callLocked(() -> node.state().has(Feature.MESSAGE_HISTORY)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void awaitSample(String meter, String name, String value) {
        String sample = meter + "\\{.*\"" + name + "\".*} " + value;
        cluster.await(sample, () -> {
            beforeScrape.run();
            return registry.scrape().lines().anyMatch(line -> line.matches(sample));
        });
    }

    private void fillQueue(String name) {
        zab.queue(name, Codec.strings(), QueueOptions.defaults().maxMessages(1))
                .offer("a")
                .join();
        awaitSample("zab_queue_full", name, "1.0");
    }

    private void failJobAndStopItsRunner(Coordination owner, String name) {
        var runner = owner.job(name, DAILY).run(_ -> {
            throw new IllegalStateException("the password has expired");
        });
        cluster.await(() -> owner.jobControl(name).localStatus().isPresent());
        owner.jobControl(name).trigger().join();
        awaitSample("zab_jobs_last_failed", owner.fullName(name), "1.0");
        runner.stop().join();
        awaitSample("zab_jobs_runners", owner.fullName(name), "0.0");
    }

    @Test
    void scrapesAddOnlyTheSeriesOfTheAlerts() {
        var before = registry.getMeters();

        fillQueue("emails");
        failJobAndStopItsRunner(cluster.get(2).inNamespace("shop"), "billing");

        awaitSample("zab_queue_oldest_age", "emails", "(?!0\\.0$)\\d.*");
        awaitSample("zab_queue_depth", "\\(other\\)\",state=\"ready", "1.0");
        assertThat(registry.getMeters())
                .containsAll(before)
                .filteredOn(meter -> !before.contains(meter))
                .map(meter -> meter.getId().getName())
                .containsExactlyInAnyOrder(
                        "zab.queue.full", "zab.queue.oldest.age", "zab.jobs.last.failed", "zab.jobs.runners");
    }

    @Test
    void fullQueuesBeyondTheBoundReplaceOnlyHealthyOnes() {
        IntStream.range(0, 100).forEach(i -> metrics.publishDepth("listed" + i));
        awaitSample("zab_queue_full", "listed99", "0.0");
        fillQueue("first");

        IntStream.range(0, 110)
                .mapToObj(i -> zab.queue(
                                "q" + i,
                                Codec.strings(),
                                QueueOptions.defaults().maxMessages(1))
                        .offer("a"))
                .toList()
                .forEach(CompletableFuture::join);

        cluster.await(() -> registry.get("zab.queue.full").gauges().stream().allMatch(gauge -> gauge.value() == 1));
        assertThat(registry.get("zab.queue.full").gauges())
                .hasSize(100)
                .map(gauge -> gauge.getId().getTag("queue"))
                .contains("first");
    }

    @Test
    @Tag("integration")
    void unlistedQueueGetsItsSeriesOnceAMessageWaits() {
        zab.queue("emails", Codec.strings()).offer("a").join();

        awaitSample("zab_queue_oldest_age", "emails", "[1-9].*");
    }

    @Test
    void failingJobGetsItsSeriesBeyondTheBound() {
        IntStream.range(0, 110).forEach(i -> zab.job("job" + i, DAILY).run(_ -> {}));
        cluster.await(() -> registry.scrape()
                        .lines()
                        .filter(line -> line.startsWith("zab_jobs_runners"))
                        .count()
                == 100);

        failJobAndStopItsRunner(zab, "z");

        assertThat(registry.get("zab.jobs.last.failed").gauges()).hasSize(100);
    }

    @Test
    void discoveryFindsAFailingJobAfterTheFirstHundred() {
        beforeScrape = metrics::discoverNames;
        IntStream.range(0, 110).forEach(i -> zab.job("job" + i, DAILY).run(_ -> {}));
        cluster.await(() -> zab.overview().jobs().size() == 100);

        failJobAndStopItsRunner(cluster.get(2).inNamespace("shop"), "report");

        assertThat(registry.get("zab.jobs.last.failed").gauges()).hasSize(100);
        assertThat(registry.get("zab.jobs.last.success").gauges())
                .hasSize(100)
                .allMatch(gauge -> gauge.getId().getTag("name").startsWith("job"));
    }

    @Test
    void discoveryInANamespaceFindsAFailingJobBehindAHundredWithoutARunner() {
        metrics.close();
        Coordination shop = zab.inNamespace("shop");
        var runners = IntStream.range(0, 100)
                .mapToObj(i -> shop.job("job" + i, DAILY).run(_ -> {}))
                .toList();
        cluster.await(() -> shop.overview().jobs().size() == 100);
        runners.forEach(runner -> runner.stop().join());
        shop.job("report", DAILY).run(_ -> {
            throw new IllegalStateException("the password has expired");
        });
        cluster.await(() -> shop.jobControl("report").localStatus().isPresent());
        shop.jobControl("report").trigger().join();

        try (RecipeMetrics ofShop = new RecipeMetrics(cluster.node(1), shop)) {
            ofShop.bindTo(registry);
            beforeScrape = ofShop::discoverNames;

            awaitSample("zab_jobs_last_failed", "report", "1.0");
            awaitSample("zab_jobs_runners", "job99", "0.0");
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void discoveryFindsAFullQueueBehindAHundredListedOnes() {
        beforeScrape = metrics::discoverNames;
        IntStream.range(0, 100).forEach(i -> metrics.publishDepth("listed" + i));

        fillQueue("emails");

        assertThat(registry.get("zab.queue.full").gauges()).hasSize(100);
    }

    @Test
    void discoveryFindsAnOldMessageBehindAHundredLongerQueues() {
        var alerts = new DiscoveredAlerts(zab, Set.of(), List.of(new Meters(registry, cluster.node(1))));
        long anHourAgo = System.currentTimeMillis() - Duration.ofHours(1).toMillis();

        alerts.updateQueues(
                List.of(new Backlog("emails", new QueueStats(0, 1, 0, 0, 0), anHourAgo, false)),
                IntStream.range(0, 100).mapToObj(i -> "longer" + i).toList());

        assertThat(registry.get("zab.queue.oldest.age")
                        .tag("queue", "emails")
                        .gauge()
                        .value())
                .isGreaterThan(900);
    }

    @Test
    void discoveryKeepsAListedStuckQueueBehindAHundredOlderOnes() {
        var alerts = new DiscoveredAlerts(zab, Set.of("orders"), List.of(new Meters(registry, cluster.node(1))));
        long anHourAgo = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
        List<Backlog> stuck = IntStream.rangeClosed(0, 100)
                .mapToObj(i -> new Backlog(
                        i == 0 ? "orders" : "old" + i, new QueueStats(0, 1, 0, 0, 0), anHourAgo - 60_000L * i, false))
                .toList();

        alerts.updateQueues(stuck, List.of("orders"));

        assertThat(registry.get("zab.queue.oldest.age").gauges())
                .hasSize(100)
                .extracting(gauge -> gauge.getId().getTag("queue"))
                .contains("orders", "old100")
                .doesNotContain("old1");
    }

    @Test
    void emptiedQueueIsNoLongerFull() {
        fillQueue("emails");

        zab.queue("emails", Codec.strings(), QueueOptions.defaults().maxMessages(1))
                .take(Duration.ofMinutes(1), Duration.ofMinutes(1))
                .join()
                .orElseThrow()
                .ack()
                .join();

        awaitSample("zab_queue_full", "emails", "0.0");
    }

    @Test
    void scrapesWorkWithoutAQuorumAndAddNothingAfterTheClose() {
        // Some registries read a gauge while they add it.
        registry.config().onMeterAdded(meter -> meter.measure().forEach(each -> each.getValue()));
        fillQueue("emails");
        AtomicBoolean closed = new AtomicBoolean();
        var scrapes = CompletableFuture.runAsync(
                () -> cluster.await(() -> registry.scrape().isEmpty() || closed.get()));

        for (int id = 3; id >= 1; id--) {
            cluster.kill(id);
            awaitSample("zab_queue_full", "emails", "1.0");
        }
        metrics.close();
        closed.set(true);

        scrapes.join();
        assertThat(registry.getMeters()).isEmpty();
    }
}
