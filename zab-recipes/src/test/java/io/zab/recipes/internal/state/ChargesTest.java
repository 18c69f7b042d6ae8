package io.zab.recipes.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.work.WorkOptions;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the charges with the heap that a restored state takes. Such a state shares no names or values. */
@Tag("long")
class ChargesTest {
    private static final int ROWS = 5_000;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "messages",
                "delayed",
                "traced",
                "queues",
                "keys",
                "counters",
                "namespaces",
                "latches",
                "items",
                "groups",
                "locks"
            })
    void chargesCoverTheHeap(String kind) throws IOException {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.node(2).connected = false;
        cluster.node(3).connected = false;
        for (int i = 0; i < ROWS; i++) {
            cluster.await(add(cluster.zab(1), kind, "order-" + i));
        }
        byte[] snapshot = cluster.node(1).snapshot();
        ReplicatedState state = cluster.node(2).recipes.state();

        long before = liveHeap();
        state.read(new DataInputStream(new ByteArrayInputStream(snapshot))).run();
        state.part(4).tables().get(1).clear(); // The change log has its own limit.
        double share = (double) (liveHeap() - before) / state.footprint();
        Reference.reachabilityFence(cluster);
        Reference.reachabilityFence(snapshot);

        assertThat(share).isBetween(0.25, 1.0);
    }

    @ParameterizedTest
    @CsvSource({"5, 1, false", "5, 1, true", "5, 2, false", "5, 2, true", "4, 1, false", "4, 2, false"})
    void heapThatFailedMessagesTakeWasChargedAtTheirOffers(int version, int maxAttempts, boolean distinct)
            throws IOException {
        ScriptedCluster cluster = ScriptedCluster.withRulesOf(version);
        cluster.node(2).connected = false;
        cluster.node(3).connected = false;
        Engine zab = cluster.zab(1);
        var queue = zab.queue(
                "shop:orders",
                Codec.bytes(),
                QueueOptions.defaults().maxAttempts(maxAttempts).countCrashes(false));
        for (int i = 0; i < ROWS; i++) {
            cluster.await(queue.offer(new byte[8]));
        }
        Budget budget = cluster.node(1).recipes.state().budget();
        cluster.await(
                zab.process().submit(null, new BudgetCommand.ReportHeap(new Heap(cluster.usedBytes(), 0)), set -> set));
        long accepted = cluster.usedBytes();
        for (int i = 0; i < ROWS; i++) {
            var message = cluster.await(queue.take(Duration.ofHours(1), Duration.ZERO))
                    .orElseThrow();
            cluster.await(message.nack(Duration.ofHours(1), (distinct ? i : 0) + "x".repeat(150)));
        }
        byte[] snapshot = cluster.node(1).snapshot();
        long before = liveHeap();

        cluster.node(2)
                .recipes
                .state()
                .read(new DataInputStream(new ByteArrayInputStream(snapshot)))
                .run();

        assertThat(liveHeap() - before).isLessThan(accepted + budget.reserve() / 2);
        Reference.reachabilityFence(cluster);
        Reference.reachabilityFence(snapshot);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void footprintCoversTheCrashCountsOfDeadAndWaitingMessages(int maxAttempts) throws IOException {
        ScriptedCluster cluster = ScriptedCluster.withRulesOf(5);
        cluster.node(2).connected = false;
        cluster.node(3).connected = false;
        Engine zab = cluster.zab(1);
        var queue = zab.queue(
                "q",
                Codec.bytes(),
                QueueOptions.defaults().maxAttempts(maxAttempts).countCrashes(false));
        for (int i = 0; i < ROWS; i++) {
            cluster.await(queue.offer(new byte[8]));
            var lost = cluster.await(queue.take(Duration.ofHours(1), Duration.ZERO))
                    .orElseThrow();
            cluster.await(zab.process().submit(null, new AttemptCommand.Lose(lost.id(), lost.token()), done -> done));
            var failed = cluster.await(queue.take(Duration.ofHours(1), Duration.ZERO))
                    .orElseThrow();
            cluster.await(failed.nack(Duration.ofHours(1), "Timeout"));
        }
        byte[] snapshot = cluster.node(1).snapshot();
        ReplicatedState restored = cluster.node(2).recipes.state();
        long before = liveHeap();

        restored.read(new DataInputStream(new ByteArrayInputStream(snapshot))).run();

        assertThat(liveHeap() - before).isLessThan(restored.footprint());
        Reference.reachabilityFence(cluster);
        Reference.reachabilityFence(snapshot);
    }

    private static CompletableFuture<?> add(Engine zab, String kind, String name) {
        var queue = zab.queue(kind.equals("queues") ? name : "orders", Codec.bytes(), QueueOptions.defaults());
        return switch (kind) {
            case "messages", "queues" -> queue.offer(new byte[100]);
            case "delayed" -> queue.offer(new byte[100], 0, Duration.ofDays(1));
            case "traced" -> {
                var offer = ((QueueHandle<byte[]>) queue).prepareOffer(new byte[100], OfferOptions.defaults());
                offer.setTrace(name.repeat(7));
                yield offer.submit();
            }
            case "keys" -> zab.config().put(name, new byte[100]);
            case "counters" -> zab.counter(name).addAndGet(1000);
            case "namespaces" -> zab.counter(name + ":visits").addAndGet(1000);
            case "latches" -> zab.latch(name, 2).countDown("first");
            case "items" -> zab.workGroup("orders", WorkOptions.defaults()).put(name, 1);
            case "groups" -> zab.workGroup(name, WorkOptions.defaults()).put("item", 1);
            default -> zab.lock(name).acquire();
        };
    }

    private static long liveHeap() {
        // The serial collector compacts completely only in every fourth run.
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
