package io.zab.recipes.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.OnClients;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Work groups under crashes, lapses, leader changes and snapshot catch-up. */
class WorkFailoverTest extends ScriptedGroup {
    /** Ends a node's process: it stops communicating, and its holds no longer count. */
    private void kill(int node) {
        cluster.node(node).connected = false;
        cluster.zab(node).process().close("killed by the test");
    }

    private void reportGone(int node, int to) {
        cluster.node(to)
                .recipes
                .onPeerGone(node, cluster.node(to).recipes.state().zxid());
    }

    @Test
    void failedWorkersItemsGoToTheLeastLoadedAndNothingElseMoves() {
        joinAll();
        put("large", 5);
        put("medium", 3);
        putItems(3);
        assertThat(sizes()).containsExactly(1, 1, 3);
        Hold lost = ledger.hold("i0");

        cluster.node(3).connected = false;
        advanceMillis(3700);
        assertThat(lost.lost()).isDone();
        assertThat(sizes()).as("stopped, and not yet granted again").containsExactly(1, 1, 0);
        advanceMillis(300);
        assertThat(sizes()).containsExactly(2, 3, 0);
        advanceMillis(60_000);
        assertThat(one.stops() + two.stops()).isZero();
    }

    @Test
    void suspectedWorkerGetsNoNewItems() {
        joinAll();
        kill(3);
        advanceMillis(200);
        putItems(6);
        assertThat(sizes()).containsExactly(3, 3, 0);
    }

    @Test
    void leaderChangeAloneMovesNothing() {
        joinAll();
        putItems(9);
        List<Assignment> before = assignment();
        cluster.elect(3);
        advanceMillis(10_000);
        assertThat(assignment()).isEqualTo(before);
        assertThat(one.stops() + two.stops() + three.stops()).isZero();
    }

    @Test
    @OnClients.Skip("A client has no fast release")
    void fastReleaseMovesItemsWithoutWaitingForTheLease() {
        cluster = new ScriptedCluster(true);
        joinAll();
        putItems(12);
        kill(3);
        reportGone(3, 1);
        cluster.run();
        assertThat(sizes()).containsExactly(6, 6, 0);
        assertThat(one.stops() + two.stops()).isZero();
    }

    @Test
    @OnClients.Skip("A client never leads")
    void newLeaderSpreadsItsPredecessorsItemsOverSlowWorkersTooAndCountsItsReserve() {
        cluster = new ScriptedCluster(true);
        options = options.leaderReserve(2);
        joinAll();
        putItems(16);
        assertThat(sizes()).containsExactly(4, 6, 6);

        kill(1);
        reportGone(1, 2);
        cluster.node(3).stalled = true;
        cluster.elect(2);
        advanceMillis(200);
        cluster.node(3).stalled = false;
        cluster.run();
        assertThat(sizes()).containsExactly(0, 7, 9);
        assertThat(two.stops() + three.stops()).isZero();
    }

    @Test
    @OnClients.Skip("A restarted client has a new id, so its session does not make the old one suspected")
    void restartedNodeGetsTheItemsOfItsOldProcessAndNothingElseMoves() {
        joinAll();
        putItems(9);
        Set<String> items = three.items();
        kill(3);
        cluster.restart(3);
        Ledger.Handler restarted = ledger.handler();
        join(3, restarted);
        advanceMillis(3700);
        assertThat(restarted.calls()).isEmpty();
        advanceMillis(300);
        assertThat(restarted.items()).isEqualTo(items);
        assertThat(one.stops() + two.stops()).isZero();
    }

    @Test
    void lapsedWorkerGetsItsItemsBackWithNewHolds() {
        joinAll();
        putItems(9);
        Set<String> items = two.items();
        lapse(2);
        assertThat(two.items()).isEmpty();
        advanceMillis(100);
        assertThat(two.items())
                .isEqualTo(items)
                .allMatch(item -> ledger.hold(item).isValid());
        advanceMillis(10_000);
        assertThat(List.of(one.stops(), two.stops(), three.stops())).containsExactly(0L, 3L, 0L);
    }

    @Test
    void itemsThatAreAboutToReturnCountAsLoadOfTheRejoinedWorker() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        two.onStop = _ -> stopped;
        joinAll();
        putItems(9);
        lapse(2);
        advanceMillis(100);
        List.of("a", "b", "c").forEach(item -> put(item, 1));
        stopped.complete(null);
        cluster.run();
        assertThat(sizes()).containsExactly(4, 4, 4);
    }

    @Test
    void itemsReturnToARejoinedWorkerDuringALeaderChange() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        two.onStop = _ -> stopped;
        joinAll();
        putItems(9);
        Set<String> items = two.items();
        lapse(2);
        advanceMillis(100);
        cluster.node(2).stalled = true;
        cluster.elect(3);
        stopped.complete(null);
        advanceMillis(600);
        cluster.node(2).stalled = false;
        cluster.run();
        assertThat(two.items()).isEqualTo(items);
        assertThat(one.stops() + three.stops()).isZero();
    }

    @Test
    void itemReturnsIfItsHandlerClosesTheHoldBeforeTheNodeNoticesTheLapse() {
        join(2, two);
        put("a", 1);
        join(3, three);
        cluster.jump(ScriptedCluster.LEASE);
        ledger.hold("a").close();
        advanceMillis(2000);
        assertThat(three.calls()).isEmpty();
        assertThat(ledger.hold("a").isValid()).isTrue();
    }

    @Test
    void workerRejoinsAfterAnOutageLongerThanTheProposeTimeout() {
        joinAll();
        putItems(9);
        cluster.node(2).connected = false;
        advanceMillis(25_000);
        assertThat(sizes()).containsExactlyInAnyOrder(5, 0, 4);
        cluster.node(2).connected = true;
        advanceMillis(1000);
        assertThat(sizes()).containsExactly(3, 3, 3);
    }

    @Test
    void snapshotCatchUpDeliversGrantsAndRevocations() throws IOException {
        join(2, two);
        put("old", 1);
        cluster.node(2).stalled = true;
        put("new", 1);
        cluster.await(group(1).remove("old"));
        cluster.node(2).catchUpBySnapshot();
        assertThat(two.calls()).containsExactlyInAnyOrder("start old", "stop old", "start new");
        assertThat(assignment()).extracting(Assignment::item).containsExactly("new");
    }

    @Test
    void releaseThatIsRejectedIsRetried() {
        Worker worker = join(2, two);
        put("a", 1);
        join(3, three);
        cluster.node(2).rejections = 4;
        cluster.await(worker.drain());
        advanceMillis(200);
        assertThat(three.items()).containsExactly("a");
    }

    static LongStream seeds() {
        String[] seeds = System.getProperty("zab.work.seeds", "0..19").split("\\.\\.", 2);
        return LongStream.rangeClosed(Long.parseLong(seeds[0]), Long.parseLong(seeds[1]));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void afterRandomFaultsEveryItemRunsOnceAndTheGroupComesToRest(long seed) throws IOException {
        Random random = new Random(seed);
        options = options.leaderReserve(3).restTime(Duration.ofSeconds(1)).stopTimeout(Duration.ofSeconds(2));
        List<Ledger.Handler> handlers = List.of(one, two, three);
        List<Worker> workers = new ArrayList<>(joinAll());
        List<CompletableFuture<Void>> stopping = new ArrayList<>();
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        int leader = 1;
        for (int step = 0; step < 80; step++) {
            int id = 1 + random.nextInt(3);
            ScriptedCluster.Node node = cluster.node(id);
            String item = "i" + random.nextInt(20);
            switch (random.nextInt(12)) {
                case 0 -> writes.add(group(id).remove(item));
                case 1 -> node.connected = id == leader || !node.connected;
                case 2 -> workers.get(id - 1).reportLoad(random.nextInt(20));
                case 3 -> {
                    handlers.get(id - 1).onStop = _ -> {
                        stopping.add(new CompletableFuture<>());
                        return stopping.get(stopping.size() - 1);
                    };
                }
                case 4 -> List.copyOf(stopping).forEach(stage -> stage.complete(null));
                case 5 -> {
                    if (node.connected) {
                        leader = id;
                        cluster.elect(id);
                    }
                }
                case 6 -> {
                    if (node.connected && id != leader) {
                        node.stalled = true;
                        advanceMillis(random.nextInt(4000));
                        node.catchUpBySnapshot();
                    }
                }
                case 7 -> {
                    workers.get(id - 1).close();
                    workers.set(id - 1, group(id).join(1 + random.nextInt(3), handlers.get(id - 1)));
                }
                default -> writes.add(group(id).put(item, 1 + random.nextInt(5)));
            }
            advanceMillis(random.nextInt(3) == 0 ? random.nextInt(2000) : 0);
        }

        List.of(1, 2, 3).forEach(id -> cluster.node(id).connected = true);
        advanceMillis(40_000);
        assertThat(writes).allMatch(CompletableFuture::isDone);
        int records = cluster.logSize();
        advanceMillis(15_000);
        assertThat(cluster.logSize()).isEqualTo(records);
        List<Set<String>> expected = List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        for (Assignment item : assignment()) {
            expected.get(cluster.idOf(item.owner().orElseThrow()) - 1).add(item.item());
            assertThat(ledger.hold(item.item()).isValid()).isTrue();
        }
        assertThat(handlers.stream().map(Ledger.Handler::items)).containsExactlyElementsOf(expected);
        assertThat(cluster.node(1).snapshot())
                .isEqualTo(cluster.node(2).snapshot())
                .isEqualTo(cluster.node(3).snapshot());
    }
}
