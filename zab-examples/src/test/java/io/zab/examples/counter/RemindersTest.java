package io.zab.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeListener;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader-only task that passes its epoch on, as advised in docs/reference/state-machines.md. */
@Timeout(60)
class RemindersTest {
    /** Sends due reminders once a second, but only while this node is the leader. */
    static final class Reminders implements NodeListener {
        private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
        private final LongConsumer sendDue;
        private Future<?> sending = CompletableFuture.completedFuture(null);

        Reminders(LongConsumer sendDue) {
            this.sendDue = sendDue;
        }

        @Override
        public void onLeading(long epoch) {
            sending = threads.scheduleWithFixedDelay(() -> sendDue.accept(epoch), 0, 1, TimeUnit.SECONDS);
        }

        @Override
        public void onNotLeading() {
            sending.cancel(false); // a run in progress finishes, but no new run starts
        }
    }

    private record Sent(int node, long epoch) {}

    @Test
    void nextLeaderResumesTaskWithHigherEpoch() throws Exception {
        InMemoryNetwork network = new InMemoryNetwork();
        BlockingQueue<Sent> all = new LinkedBlockingQueue<>();
        Map<Integer, ZabNode> nodes = new TreeMap<>();
        for (int id = 1; id <= 3; id++) {
            int node = id;
            nodes.put(
                    id,
                    ZabNode.builder()
                            .id(id)
                            .peers("1=a:7400,2=b:7400,3=c:7400")
                            .storage(Storage.inMemory())
                            .transport(network.transport(id))
                            .stateMachine(new Counter())
                            .listener(new Reminders(epoch -> all.add(new Sent(node, epoch))))
                            .start());
        }

        Sent first = all.take();
        nodes.get(first.node).close();
        Sent next = all.take();
        while (next.equals(first)) {
            next = all.take();
        }

        assertThat(next.node).isNotEqualTo(first.node);
        assertThat(next.epoch).isGreaterThan(first.epoch);
        nodes.values().forEach(ZabNode::close);
    }
}
