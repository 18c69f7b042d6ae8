package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ZkMetricsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    private Map<String, Double> scrape() {
        return registry.getMeters().stream()
                .collect(Collectors.toMap(
                        meter -> meter.getId().getName().substring("zab.zookeeper.".length()),
                        meter -> meter.measure().iterator().next().getValue()));
    }

    @Test
    void metersOfOneScrapeShareOneStatus() {
        ZkServer server = ZkServer.builder().build();
        AtomicInteger calls = new AtomicInteger();
        AtomicLong nanos = new AtomicLong();
        new ZkMetrics(null, server, () -> counted(server, calls), nanos::get).bindTo(registry);

        scrape();
        assertThat(calls).hasValue(1);

        nanos.set(Duration.ofSeconds(1).toNanos());
        scrape();
        assertThat(calls).hasValue(2);
    }

    private static ZkStatus counted(ZkServer server, AtomicInteger calls) {
        calls.incrementAndGet();
        return server.status();
    }

    @Test
    void publishesAServerThatHasNotStartedAndRemovesItsMetersOnClose() {
        ZkServer server = ZkServer.builder().build();
        try (ZkMetrics metrics = new ZkMetrics(server)) {
            metrics.bindTo(registry);

            assertThat(scrape())
                    .containsEntry("serving", 0.0)
                    .containsEntry("nodes", 4.0)
                    .containsEntry("tree.limit", (double) (Runtime.getRuntime().maxMemory() / 3))
                    .containsEntry("tree", (double) server.status().treeBytes())
                    .containsEntry("packets.sent", 0.0);
        }
        assertThat(registry.getMeters()).isEmpty();
    }
}
