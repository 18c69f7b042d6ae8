package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class HeldUpgradeMetricsTest {
    @Test
    void gaugeIsOneUntilTheUpgradeIsFinished() {
        AtomicInteger payloadBytes = new AtomicInteger(1 << 20);
        try (TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
            Coordination zab = Coordination.create();
            builder.dynamicMembership()
                    .holdUpgrades(true)
                    .payloadBytesMax(payloadBytes.get())
                    .mount(zab.mount());
            return zab;
        })) {
            cluster.stop(1);
            payloadBytes.set(2 << 20);
            cluster.restart(1);
            MeterRegistry registry = new SimpleMeterRegistry();
            new ZabMetrics(cluster.node(1)).bindTo(registry);
            Gauge held = registry.get("zab.upgrade.held").gauge();
            cluster.await(() -> held.value() == 1);

            cluster.node(1).admin().finishUpgrade(Duration.ofMinutes(1)).join();

            assertThat(held.value()).isZero();
        }
    }
}
