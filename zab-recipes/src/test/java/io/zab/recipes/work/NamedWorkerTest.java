package io.zab.recipes.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.MountHost;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.process.SessionHold;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Workers with stable names, and the grace period. */
class NamedWorkerTest extends ScriptedGroup {
    private static final Duration GRACE = Duration.ofSeconds(20);

    enum Stop {
        DRAIN,
        CLOSE,
        KILL
    }

    /** @param moves the starts on another node than the item's previous one */
    private record Outcome(int moves, long onEarlierNode) {}

    private final List<Ledger.Handler> handlers = List.of(one, two, three);
    private final Map<Integer, Worker> workers = new TreeMap<>();
    private final Map<String, Integer> nodeOf = new TreeMap<>();
    private boolean named = true;
    private int moves;

    private void start(int node) {
        Ledger.Handler handler = handlers.get(node - 1);
        handler.onStart = (item, _) -> {
            Integer previous = nodeOf.put(item, node);
            moves += previous != null && previous != node ? 1 : 0;
        };
        workers.put(node, named ? joinAs(node, "w" + node, handler) : join(node, handler));
    }

    private Worker joinAs(int node, String name, WorkHandler handler) {
        Worker worker = group(node).join(name, 1, handler);
        cluster.await(worker.joined());
        return worker;
    }

    private void startAll(Duration grace, int items) {
        options = options.gracePeriod(grace);
        List.of(1, 2, 3).forEach(this::start);
        putItems(items);
    }

    private void stop(int node, Stop how) {
        if (how == Stop.DRAIN) {
            cluster.await(workers.get(node).drain());
        }
        cluster.node(node).connected = how != Stop.KILL;
        cluster.zab(node).process().close("stopped by the test");
        cluster.run();
        cluster.zab(node).process().endSession();
        cluster.run();
        cluster.node(node).connected = false;
    }

    private void restart(int node) {
        cluster.restart(node);
        start(node);
    }

    /** Restarts each of three nodes while it leads the cluster. The page on work assignment quotes the outcomes. */
    private Outcome rollingRestart(Duration grace, Stop how, int downMillis) {
        startAll(grace, 300);
        Map<String, Integer> before = Map.copyOf(nodeOf);
        for (int node = 1; node <= 3; node++) {
            stop(node, how);
            cluster.elect(node % 3 + 1);
            advanceMillis(downMillis);
            restart(node);
            advanceMillis(5000);
        }
        advanceMillis(40_000);
        assertThat(IntStream.range(0, 300))
                .allMatch(item -> ledger.hold("i" + item).isValid());
        return new Outcome(
                moves,
                before.keySet().stream()
                        .filter(item -> before.get(item).equals(nodeOf.get(item)))
                        .count());
    }

    @ParameterizedTest
    @CsvSource({"DRAIN,8000", "CLOSE,8000", "KILL,8000", "KILL,0"})
    void rollingRestartWithAGracePeriodMovesNothing(Stop how, int downMillis) {
        assertThat(rollingRestart(GRACE, how, downMillis)).isEqualTo(new Outcome(0, 300));
    }

    @ParameterizedTest
    @EnumSource
    void rollingRestartWithoutAGracePeriodReturnsEveryItem(Stop how) {
        assertThat(rollingRestart(Duration.ZERO, how, 8000)).isEqualTo(new Outcome(600, 300));
    }

    @Test
    void rollingRestartWithoutNamesShufflesTheItemsAndNeedsNoVersion2() throws IOException {
        cluster = ScriptedCluster.atVersion(1);
        named = false;
        Outcome outcome = rollingRestart(Duration.ZERO, Stop.DRAIN, 8000);
        assertThat(outcome).isEqualTo(new Outcome(560, 99));
        assertThat(ByteBuffer.wrap(cluster.node(1).snapshot()).getInt()).isEqualTo(1);
    }

    @Test
    void itemsOfAnAbsentWorkerMoveAfterTheGracePeriodAndReturnWithIt() throws IOException {
        startAll(GRACE, 12);
        Set<String> items = three.items();
        stop(3, Stop.DRAIN);
        Instant left = cluster.time();
        cluster.node(2).catchUpBySnapshot();
        cluster.elect(2);
        put("new", 1);
        cluster.advance(Duration.between(cluster.time(), left.plusMillis(19_900)));
        assertThat(sizes()).containsExactlyInAnyOrder(5, 4, 0);
        advanceMillis(300);
        assertThat(sizes()).containsExactlyInAnyOrder(7, 6, 0);
        restart(3);
        assertThat(three.items()).isEqualTo(items);
    }

    @ParameterizedTest
    @EnumSource
    void workerThatIsRetiredBeforeItStopsIsNotAwaited(Stop how) {
        startAll(GRACE, 12);
        cluster.await(group(1).retire("w3"));
        assertThat(sizes()).containsExactly(4, 4, 4);
        stop(3, how);
        advanceMillis(how == Stop.KILL ? 4000 : 0);
        assertThat(sizes()).containsExactly(6, 6, 0);
    }

    @Test
    void retiringAnAbsentWorkerEndsItsGracePeriod() {
        startAll(GRACE, 12);
        stop(3, Stop.DRAIN);
        cluster.await(group(2).retire("w3"));
        assertThat(sizes()).containsExactly(6, 6, 0);
    }

    @Test
    void secondWorkerWithANameStandsByAndInheritsTheItems() {
        startAll(GRACE, 12);
        Set<String> items = three.items();
        Ledger.Handler successor = ledger.handler();
        joinAs(2, "w3", successor);
        advanceMillis(10_000);
        assertThat(successor.calls()).isEmpty();
        stop(3, Stop.DRAIN);
        assertThat(successor.items()).isEqualTo(items);
        assertThat(one.stops() + two.stops()).isZero();
    }

    @Test
    void workerThatWasCutOffGetsItsItemsBack() {
        startAll(GRACE, 12);
        cluster.node(3).connected = false;
        advanceMillis(15_000);
        cluster.node(3).connected = true;
        advanceMillis(1000);
        assertThat(sizes()).containsExactly(4, 4, 4);
        assertThat(moves).isZero();
    }

    @Test
    void stalePlanDoesNotTakeAnItemThatIsKept() {
        startAll(GRACE, 3);
        SessionHold kept = (SessionHold) ledger.hold(three.items().iterator().next());
        SessionHold other = (SessionHold) ledger.hold(one.items().iterator().next());
        stop(3, Stop.DRAIN);

        byte[] plan = Records.encode(
                new WorkCommand.Plan(List.of(new WorkCommand.Move(kept.item(), kept.token(), other.claim()))));
        cluster.node(1).propose(plan, MountHost.Lane.CONTROL, GRACE, (_, _) -> {});
        cluster.run();
        assertThat(sizes()).containsExactly(1, 1, 0);
    }

    @Test
    void groupOccupiesNoMemoryOnceItsItemsAndWorkersAreGone() {
        cluster.await(
                cluster.await(cluster.zab(1).lock("opens a session").acquire()).release());
        long idle = cluster.usedBytes();
        options = options.gracePeriod(GRACE);
        start(1);
        put("a", 1);
        cluster.await(workers.get(1).drain());
        cluster.await(group(1).remove("a"));
        advanceMillis(21_000);
        assertThat(cluster.usedBytes()).isEqualTo(idle);
        assertThat(cluster.node(1).recipes.parts().work().indexes()).isEmpty();
    }

    @Test
    void gracePeriodWithoutANameIsRefused() {
        options = options.gracePeriod(GRACE);
        assertThatThrownBy(() -> group(1).join(1, one)).hasMessageContaining("has no name");
        assertThatThrownBy(() -> group(1).join("", 1, one)).hasMessageContaining("worker name is empty");
        assertThatThrownBy(() -> options.gracePeriod(GRACE.negated())).hasMessageContaining("gracePeriod");
    }
}
