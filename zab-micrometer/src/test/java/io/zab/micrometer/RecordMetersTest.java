package io.zab.micrometer;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.PayloadTooLargeException;
import io.zab.Replicated;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
@Timeout(120)
class RecordMetersTest {
    record Shop(Map<String, Long> stock, Map<String, byte[]> photos, Set<String> banned) {}

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private TestCluster<Replicated<Shop>> cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Returns the record of node 1, whose meters are bound. */
    private Replicated<Shop> start(int nodes) {
        cluster = TestCluster.start(nodes, builder -> {
            Replicated<Shop> shop = Replicated.of(1, "shop", Shop.class);
            builder.mount(shop.mount());
            return shop;
        });
        new ZabMetrics(cluster.node(1)).bindTo(registry);
        return cluster.get(1);
    }

    @Test
    void gaugesShowTheVersionAndEachMapsEntries() {
        Replicated<Shop> shop = start(1);

        shop.execute(all -> {
                    all.stock().putAll(Map.of("a", 1L, "b", 2L));
                    all.banned().add("eve");
                })
                .join();

        assertThat(registry.get("zab.record.entries").tag("record", "shop").gauges().stream()
                        .collect(Collectors.toMap(gauge -> gauge.getId().getTag("map"), gauge -> gauge.value())))
                .isEqualTo(Map.of("stock", 2.0, "photos", 0.0, "banned", 1.0));
        assertThat(registry.get("zab.record.version").gauge().value()).isEqualTo(1);
    }

    @Test
    void eachUpdateOfABatchCountsOnce() {
        Replicated<Shop> shop = start(1);

        IntStream.range(0, 100)
                .mapToObj(i -> shop.update(all -> all.stock().put("key" + i, 1L)))
                .toList()
                .forEach(CompletableFuture::join);
        shop.update(all -> all.stock().size()).join();

        assertThat(countsBy("zab.record.updates", "outcome")).isEqualTo(Map.of("applied", 101.0));
    }

    @Test
    void functionsOwnExceptionDiffersFromTheNodesRefusal() {
        Replicated<Shop> shop = start(1);
        int limit = cluster.node(1).payloadBytesMax();

        assertThatThrownBy(shop.execute(_ -> {
                    throw new NotAppliedException("from another node's call");
                })::join)
                .hasMessageContaining("another node's call");
        assertThatThrownBy(shop.execute(all -> all.photos().put("large", new byte[limit]))::join)
                .hasCauseInstanceOf(PayloadTooLargeException.class);
        cluster.stop(1);
        assertThatThrownBy(shop.execute(_ -> {})::join).hasCauseInstanceOf(NodeClosedException.class);

        assertThat(countsBy("zab.record.updates", "outcome")).isEqualTo(Map.of("threw", 1.0, "not_applied", 2.0));
    }

    @Test
    void conflictNamesOnlyTheMapThatAnotherNodeHasChanged() {
        Replicated<Shop> shop = start(3);
        shop.execute(all -> all.stock().put("pens", 1L)).join();
        CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
        CompletableFuture<Boolean> overtaken = new CompletableFuture<>();

        var sale = shop.execute(
                all -> {
                    all.stock().merge("pens", 1L, Long::sum);
                    hasRead.complete(all.banned().contains("eve"));
                    overtaken.join();
                },
                Duration.ofMinutes(1));
        hasRead.join();
        cluster.get(2).execute(all -> all.banned().add("eve")).join();
        overtaken.complete(true);
        sale.join();

        assertThat(countsBy("zab.record.conflicts", "map")).isEqualTo(Map.of("banned", 1.0));
        assertThat(countsBy("zab.record.updates", "outcome")).isEqualTo(Map.of("applied", 2.0));
        assertThat(registry.get("zab.record.function").functionTimer().count()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void timerCoversTheFunction() {
        Replicated<Shop> shop = start(1);

        long inside = shop.update(_ -> {
                    long start = System.nanoTime();
                    while (System.nanoTime() - start < 1_000_000) {
                        Thread.onSpinWait();
                    }
                    return System.nanoTime() - start;
                })
                .join();

        FunctionTimer timer = registry.get("zab.record.function").functionTimer();
        assertThat(timer.count()).isGreaterThanOrEqualTo(1);
        assertThat(timer.totalTime(NANOSECONDS)).isGreaterThanOrEqualTo(inside);
    }

    /** Leaves out the counters that are zero. */
    private Map<String, Double> countsBy(String meter, String tag) {
        return registry.get(meter).tag("record", "shop").functionCounters().stream()
                .filter(counter -> counter.count() > 0)
                .collect(Collectors.toMap(counter -> counter.getId().getTag(tag), FunctionCounter::count));
    }
}
