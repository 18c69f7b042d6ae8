package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.MetricsListener;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Snapshot;
import io.zab.ZabNode;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.NodeMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class MetricsListenerTest {
    private static class Recorder implements MetricsListener {
        final List<String> events = new CopyOnWriteArrayList<>();
        volatile long submittedNanos;

        void record(String event) {
            events.add(event);
        }

        List<String> proposals() {
            return events.stream().filter(event -> event.startsWith("proposal")).toList();
        }

        @Override
        public void onProposal(long submitted, @Nullable Throwable failure) {
            submittedNanos = submitted;
            record("proposal "
                    + (failure == null ? "applied" : failure.getClass().getSimpleName()));
        }

        @Override
        public void onElection(Reason reason) {
            record("election " + reason);
        }

        @Override
        public void onFailover(long nanos) {
            record("failover");
        }

        @Override
        public void onFsync(long nanos) {
            record("fsync");
        }

        @Override
        public void onSnapshot(long nanos, @Nullable Throwable failure) {
            record("snapshot " + (failure == null ? "written" : failure.getMessage()));
        }
    }

    @Test
    void reportsEachProposalOnceUntilTheListenerIsRemoved() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("proposals", 1)) {
            ZabNode node = cluster.start(1, builder -> builder.payloadBytesMax(1024));
            Recorder recorder = new Recorder();
            node.addMetricsListener(recorder);
            node.addMetricsListener(recorder);

            long before = System.nanoTime();
            node.propose(bytes("x"), Duration.ofDays(1_000_000)).get();
            assertThat(recorder.submittedNanos).isBetween(before, System.nanoTime());
            assertThat(node.propose(new byte[1025])).isCompletedExceptionally();
            assertThat(node.propose(bytes("x"), Duration.ZERO)).isCompletedExceptionally();
            node.readBarrier().get();
            node.removeMetricsListener(recorder);
            node.propose(bytes("x")).get();

            assertThat(recorder.proposals())
                    .containsExactly(
                            "proposal applied",
                            "proposal PayloadTooLargeException",
                            "proposal DeadlinePassedException");
        }
    }

    @Test
    void proposalThatTwoThreadsDeliverIsReportedOnce() {
        NodeMetrics events = new NodeLog("twice", PeerId.of(1)).metrics();
        Recorder recorder = new Recorder();
        events.add(recorder);
        PendingProposal<Applied> proposal = PendingProposal.own(bytes("x"), Duration.ofSeconds(1), 0);
        proposal.reportTo(events);

        proposal.deliver();
        proposal.deliver();

        assertThat(recorder.proposals()).hasSize(1);
    }

    @Test
    void throwingListenerHarmsNeitherTheNodeNorOtherListeners() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("throwing", 3)) {
            Recorder throwing = new Recorder() {
                @Override
                void record(String event) {
                    throw new AssertionError("thrown on purpose");
                }
            };
            Recorder recorder = new Recorder();
            for (int id : cluster.ids()) {
                ZabNode node = cluster.start(id, builder -> builder.snapshotEvery(1, 1 << 20));
                node.addMetricsListener(throwing);
                node.addMetricsListener(recorder);
            }
            cluster.awaitAllReady();
            int leader = cluster.leader();
            cluster.close(leader);
            ZabNode survivor = cluster.node(leader % 3 + 1);
            survivor.propose(bytes("x"), Duration.ofSeconds(60)).get();

            cluster.await(
                    "every kind of event",
                    () -> recorder.events.containsAll(
                            List.of("proposal applied", "failover", "fsync", "snapshot written")));
            assertThat(recorder.events).anyMatch(event -> event.startsWith("election"));
            assertThat(survivor.status().failure()).isNull();
        }
    }

    @Test
    void reportsAFailedSnapshot() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("snapshots", 1)) {
            Journal failing = new Journal() {
                @Override
                public synchronized Snapshot snapshot() {
                    boolean fails = !lines().isEmpty();
                    return _ -> {
                        if (fails) {
                            throw new IOException("fails on purpose");
                        }
                    };
                }
            };
            ZabNode node = cluster.start(1, failing, builder -> builder.snapshotEvery(1, 1 << 20));
            Recorder recorder = new Recorder();
            node.addMetricsListener(recorder);

            cluster.await("a failed snapshot", () -> {
                var _ = node.propose(bytes("x"));
                return recorder.events.contains("snapshot fails on purpose");
            });
        }
    }
}
