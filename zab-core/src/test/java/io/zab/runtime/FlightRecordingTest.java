package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Transaction;
import io.zab.ZabNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
@Timeout(180)
class FlightRecordingTest {
    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^\\| `(io\\.zab\\.\\w+)` \\|");

    private static final class Blockable extends Journal {
        final Semaphore open = new Semaphore(1);

        @Override
        public byte[] apply(Transaction transaction) {
            open.acquireUninterruptibly();
            open.release();
            return super.apply(transaction);
        }
    }

    private final Map<String, RecordedEvent> events = new ConcurrentHashMap<>();

    @Test
    void recordingThatBeginsAfterTheNodesGetsEveryDocumentedEvent() throws Exception {
        String page = Files.readString(Path.of("..", "docs", "reference", "metrics.md"));
        List<String> names =
                DOCUMENTED.matcher(page).results().map(row -> row.group(1)).toList();
        Blockable machine = new Blockable();
        try (RuntimeCluster cluster = new RuntimeCluster("recorded", 3)) {
            ZabNode node = cluster.start(1, machine, builder -> builder.snapshotEvery(1, 1 << 20));
            cluster.start(2);
            cluster.start(3);
            cluster.awaitAllReady();
            try (RecordingStream stream = new RecordingStream()) {
                stream.setReuse(false);
                stream.enable("io.zab.Fsync").withoutThreshold();
                stream.onEvent(this::keep);
                stream.startAsync();
                cluster.await("fsync and snapshot events", () -> {
                    var _ = node.propose(bytes("x"));
                    return events.containsKey("io.zab.Fsync") && events.containsKey("io.zab.Snapshot");
                });

                long epoch = node.status().epoch();
                do {
                    cluster.node(cluster.leader())
                            .transferLeadership()
                            .exceptionally(_ -> null)
                            .get();
                    cluster.awaitAllReady();
                } while (node.status().epoch() == epoch);
                cluster.await("a sync event", () -> events.containsKey("io.zab.Sync"));

                machine.open.acquire();
                try {
                    var _ = node.propose(bytes("x"), Duration.ofMinutes(1));
                    cluster.await("a stall event", () -> events.containsKey("io.zab.Stall"));
                } finally {
                    machine.open.release();
                }
            }
        }

        assertThat(events).containsOnlyKeys(names);
        assertThat(events.get("io.zab.Election").getDuration()).isPositive();
        assertThat(events.get("io.zab.Sync").getLong("epoch")).isGreaterThan(1);
        assertThat(events.get("io.zab.Stall").getString("kind")).isEqualTo("STATE_MACHINE");
    }

    private void keep(RecordedEvent event) {
        if (event.getEventType().getCategoryNames().equals(List.of("zab"))
                && event.getString("cluster").equals("recorded")
                && event.getInt("node") == 1
                && (!event.hasField("succeeded") || event.getBoolean("succeeded"))) {
            events.put(event.getEventType().getName(), event);
        }
    }
}
