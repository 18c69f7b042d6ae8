package io.zab.recipes.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** The fixture of the work group tests that run on a scripted clock. Every test also checks the {@link Ledger}. */
abstract class ScriptedGroup {
    final Ledger ledger = new Ledger();
    // The handlers for nodes 1, 2 and 3.
    final Ledger.Handler one = ledger.handler();
    final Ledger.Handler two = ledger.handler();
    final Ledger.Handler three = ledger.handler();
    ScriptedCluster cluster = new ScriptedCluster();
    WorkOptions options = WorkOptions.defaults();

    @AfterEach
    void noGuaranteeWasBroken() {
        assertThat(ledger.violations()).isEmpty();
    }

    WorkGroup group(int node) {
        return cluster.zab(node).workGroup("shards", options);
    }

    Worker join(int node, WorkHandler handler) {
        return join(node, 1, handler);
    }

    Worker join(int node, int capacity, WorkHandler handler) {
        Worker worker = group(node).join(capacity, handler);
        cluster.await(worker.joined());
        return worker;
    }

    List<Worker> joinAll() {
        return List.of(join(1, one), join(2, two), join(3, three));
    }

    void put(String item, int weight) {
        cluster.await(group(1).put(item, weight));
    }

    /** Adds the items i0, i1 and so on, each of weight 1. */
    void putItems(int count) {
        cluster.await(CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(number -> group(1).put("i" + number, 1))
                .toArray(CompletableFuture<?>[]::new)));
    }

    List<Assignment> assignment() {
        return cluster.await(group(1).assignment());
    }

    List<Integer> sizes() {
        return List.of(one.items().size(), two.items().size(), three.items().size());
    }

    void advanceMillis(long millis) {
        cluster.advance(Duration.ofMillis(millis));
    }

    /** Cuts a node off until its lease has run out, and reconnects it before the cluster ends its session. */
    void lapse(int node) {
        cluster.node(node).connected = false;
        cluster.advance(ScriptedCluster.LEASE);
        cluster.node(node).connected = true;
    }

    static void refuse(String item, Object hold) {
        throw new IllegalStateException("The test refuses to start " + item);
    }
}
