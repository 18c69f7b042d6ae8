package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.QueueConsumer;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@ZabCluster(nodes = 1)
class ConsumerMetricsTest {
    @Test
    void consumersOfOneQueueAreSummedAndTheirMetersRemovedOnClose(TestCluster<Coordination> cluster) throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        WorkQueue<String> mails = cluster.get(1).queue("mails", Codec.strings());
        CountDownLatch proceed = new CountDownLatch(1);
        List<QueueConsumer> consumers =
                List.of(mails.consume(1, _ -> proceed.await()), mails.consume(1, _ -> proceed.await()));
        try (ConsumerMetrics metrics = new ConsumerMetrics(cluster.node(1), consumers)) {
            metrics.bindTo(registry);
            mails.offer("a").get();
            mails.offer("b").get();
            cluster.await(() -> registry.get("zab.consumer.active").gauge().value() == 2);

            proceed.countDown();
            consumers.forEach(QueueConsumer::close);

            assertThat(registry.get("zab.consumer.deliveries")
                            .tags("name", "mails", "outcome", "succeeded", "zab.node", "1")
                            .functionCounter()
                            .count())
                    .isEqualTo(2);
        }
        assertThat(registry.getMeters()).isEmpty();
    }
}
