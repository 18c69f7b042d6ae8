package io.zab.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.state.Budget;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heaps that change beside a backlog. They are so small that the estimate is an eighth of each. */
class SmallHeapTest {
    private static final int KIB = 1 << 10;
    private static final Duration CHECKS = Duration.ofSeconds(3);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private ScriptedCluster cluster = new ScriptedCluster();
    private LongSupplier liveBytes;
    private boolean embedded;

    private ReplicatedState state() {
        return cluster.node(1).recipes.state();
    }

    private WorkQueue<byte[]> queue() {
        return cluster.zab(1).queue("mail:out", Codec.bytes(), QueueOptions.defaults());
    }

    private boolean accepts(int bytes) {
        return fits(queue().offer(new byte[bytes]));
    }

    private boolean fits(CompletableFuture<?> write) {
        cluster.advanceUntil(write);
        if (write.isCompletedExceptionally()) {
            assertThatThrownBy(write::join).hasCauseInstanceOf(LimitExceededException.class);
        }
        return !write.isCompletedExceptionally();
    }

    private void fillTo(int kib, int messageBytes) {
        while (state().footprint() < (long) kib * KIB && accepts(messageBytes)) {}
    }

    private void startAll(int capacityKib) {
        ALL.forEach(id -> cluster.node(id).heapBytes = 8L * capacityKib * KIB);
        ALL.forEach(id -> cluster.node(id).liveBytes = liveBytes);
        ALL.forEach(this::declareProcess);
        assertThat(accepts(1)).isTrue();
        cluster.advance(CHECKS);
    }

    private void declareProcess(int id) {
        if (!embedded) {
            cluster.node(id).recipes.heap().ownProcess(false);
        }
    }

    /** Restarts a node, and stops at the moment at which it has caught up. */
    private void restart(int id, int capacityKib) {
        catchUp(launch(id, capacityKib));
    }

    private ScriptedCluster.Node launch(int id, int capacityKib) {
        cluster.restart(id);
        ScriptedCluster.Node node = cluster.node(id);
        node.heapBytes = 8L * capacityKib * KIB;
        node.liveBytes = liveBytes;
        declareProcess(id);
        node.garbageBytes = node.heapBytes;
        node.notReadyReason = "it is not up to date yet";
        return node;
    }

    private void catchUp(ScriptedCluster.Node node) {
        cluster.run();
        node.notReadyReason = null;
    }

    private void deploy(int id, int capacityKib) {
        restart(id, capacityKib);
        cluster.advance(CHECKS);
    }

    private Optional<String> problem(int id) {
        return cluster.node(id).recipes.heap().outOfServiceReason();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 480, 530})
    void canaryWithoutRoomIsNeverReadyAndLowersNoLimit(int capacityKib) {
        startAll(1000);
        fillTo(500, 10_000);

        restart(3, capacityKib);
        assertThat(problem(3)).isPresent();
        cluster.advance(CHECKS);
        assertThat(problem(3)).get().asString().contains("at least -Xmx", "zab.recipes.heap-capacity");
        fillTo(700, 10_000);
        cluster.node(3).connected = false;
        fillTo(2000, 10_000);

        assertThat(state().footprint()).isBetween(980L * KIB, 1001L * KIB);
        assertThat(List.of(problem(1), problem(2))).allMatch(Optional::isEmpty);
    }

    @Test
    void canaryOfAFullClusterIsNotReadyButItsEarlierHeapIs() {
        startAll(1000);
        fillTo(2000, 10_000);
        assertThat(fits(cluster.zab(1).config().put("billing:a", new byte[40_000])))
                .isTrue();

        deploy(3, 900);
        assertThat(problem(3)).isPresent();
        deploy(3, 1000);
        assertThat(problem(3)).isEmpty();
    }

    @Test
    void canaryThatWasJustUndoneDoesNotCountAsSmallForTheNextOne() throws IOException {
        startAll(1000);
        fillTo(500, 10_000);
        deploy(2, 400);

        restart(2, 1000);
        cluster.advance(Duration.ofMillis(200));
        ScriptedCluster.Node next = launch(3, 400);
        next.catchUpBySnapshot();
        catchUp(next);
        cluster.advance(CHECKS);

        assertThat(accepts(10_000)).isTrue();
        assertThat(problem(3)).isPresent();
    }

    @Test
    void largerHeapRaisesTheLimitAsSoonAsItsVoterHasCaughtUp() {
        startAll(1000);
        deploy(3, 400);
        fillTo(2000, 10_000);

        restart(3, 1000);
        cluster.advance(Duration.ofMillis(200));

        assertThat(accepts(10_000)).isTrue();
    }

    @Test
    void canaryBecomesReadyAndLimitsTheClusterOnceTheBacklogIsGone() {
        startAll(1000);
        cluster.await(cluster.zab(1).config().put("mail:large", new byte[200_000]));
        deploy(3, 150);
        assertThat(problem(3)).isPresent();

        cluster.await(cluster.zab(1).config().delete("mail:large"));
        cluster.advance(CHECKS);

        assertThat(problem(3)).isEmpty();
        assertThat(state().budget().limitingVoter()).isEqualTo(3);
    }

    @Test
    void smallestVoterOfAFullClusterKeepsItsLimitAcrossARestart() {
        startAll(1000);
        deploy(3, 400);
        fillTo(2000, 5000);
        assertThat(fits(cluster.zab(1).config().put("billing:a", new byte[20_000])))
                .isTrue();
        cluster.node(3).connected = false;
        cluster.advance(Duration.ofSeconds(30));
        assertThat(accepts(5000)).isFalse();

        deploy(3, 400);

        assertThat(problem(3)).isEmpty();
        assertThat(accepts(5000)).isFalse();
    }

    @Test
    void smallVoterThatStaysDownStopsLimitingAndMustFitWhenItReturns() {
        startAll(1000);
        deploy(3, 400);
        cluster.node(3).connected = false;
        cluster.node(3).notReadyReason = "it has no leader";
        cluster.advance(Duration.ofSeconds(305));
        fillTo(500, 10_000);

        cluster.node(3).connected = true;
        cluster.run();
        cluster.node(3).notReadyReason = null;
        cluster.advance(CHECKS);

        assertThat(problem(3)).isPresent();
        assertThat(accepts(10_000)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportOfAnEarlierReleaseThatDoesNotHoldTheStateEnds(boolean returns) {
        startAll(1000);
        fillTo(440, 10_000);
        var report = new BudgetCommand.ReportHeap(new Heap(400 * KIB, 0));
        cluster.await(cluster.zab(3).process().submit(null, report, done -> done));
        assertThat(accepts(10)).isFalse();

        restart(3, 400);
        cluster.node(3).connected = returns;
        cluster.advance(CHECKS);

        assertThat(accepts(10_000)).isTrue();
    }

    @Test
    void votersThatAreMostlyTooSmallServeAndRefuseNewData() {
        startAll(1000);
        fillTo(500, 10_000);

        deploy(3, 400);
        deploy(2, 400);

        assertThat(ALL).allMatch(id -> problem(id).isEmpty());
        assertThat(accepts(10)).isFalse();
    }

    @Test
    void halfOfTheVotersLowerTheLimitBecauseTheQuorumNeedsThem() {
        cluster.voters = Set.of(1, 2);
        startAll(1000);
        fillTo(500, 10_000);

        deploy(2, 400);

        assertThat(problem(2)).isEmpty();
        assertThat(accepts(10)).isFalse();
    }

    @Test
    void smallVoterThatHoldsTheStateIsReadyAfterALongAbsence() {
        startAll(1000);
        deploy(3, 400);
        fillTo(340, 5000);
        cluster.node(3).connected = false;
        cluster.node(3).notReadyReason = "it has no leader";
        cluster.advance(Duration.ofMinutes(6));

        deploy(3, 400);

        assertThat(problem(3)).isEmpty();
        assertThat(state().budget().limitingVoter()).isEqualTo(3);
    }

    @Test
    @Tag("long")
    void largeHeapIsCollectedOnlyOnAFollowerThatHasNotServed() {
        cluster = ScriptedCluster.withRulesOf(3);
        startAll(65 * KIB);
        for (int i = 0; i < 80_000; i++) {
            var _ = cluster.zab(1).config().put("k" + i, new byte[0]);
        }
        cluster.run();
        ALL.forEach(id -> cluster.node(id).recipes.heap().shareWithStore(() -> 280L * KIB * KIB));
        cluster.advance(CHECKS);

        cluster.completeUpgrade();
        for (int step = 0; step < 300; step++) {
            assertThat(ALL).allMatch(id -> problem(id).isEmpty() && cluster.node(id).collections == 0);
            cluster.advance(Duration.ofMillis(10));
        }

        for (int id : List.of(3, 1)) {
            restart(id, 65 * KIB);
            cluster.node(id).recipes.heap().shareWithStore(() -> 280L * KIB * KIB);
            cluster.elect(1);
            cluster.advance(CHECKS);
            assertThat(cluster.node(id).collections).isEqualTo(id == 1 ? 0 : 1);
        }
    }

    @Test
    void clusterThatIsTooSmallAtItsUpgradeServesAndRefusesNewData() {
        cluster = ScriptedCluster.withRulesOf(3);
        startAll(400);
        fillTo(500, 10_000);
        cluster.advance(CHECKS);
        assertThat(ALL).allMatch(id -> problem(id).isEmpty());

        cluster.completeUpgrade();
        cluster.advance(Duration.ofMillis(300));

        assertThat(ALL).allMatch(id -> problem(id).isEmpty());
        assertThat(accepts(10)).isFalse();
    }

    @Test
    void smallObserverStaysReadyUntilItBecomesAVoter() {
        cluster.voters = Set.of(1, 2);
        startAll(1000);
        fillTo(500, 10_000);
        deploy(3, 400);
        assertThat(problem(3)).isEmpty();

        cluster.voters = Set.of(1, 2, 3);
        cluster.advance(CHECKS);
        assertThat(problem(3)).isPresent();
        assertThat(accepts(10_000)).isTrue();
    }

    /** Upgrades a backlog of small messages that is a fifth above the estimate, and takes half of its charges. */
    private void upgradeBacklogThatFits() {
        cluster = ScriptedCluster.withRulesOf(3);
        liveBytes = () -> (3200 / 3 * 2 - 400) * KIB + state().footprint() / 2;
        startAll(400);
        ALL.forEach(id -> cluster.node(id).garbageBytes = 3200 * KIB);
        fillTo(480, 100);
        cluster.completeUpgrade();
        cluster.advance(CHECKS);
    }

    @Test
    void heapThatShowsRoomAcceptsMoreThanTheEstimateAndStillFillsUp() {
        upgradeBacklogThatFits();
        assertThat(accepts(100)).isTrue();

        for (int round = 0; round < 10; round++) {
            fillTo(2000, 100);
            cluster.advance(CHECKS);
        }
        // The messages take half of their charges, and another quarter stays free for their timers and notes.
        assertThat(state().footprint()).isBetween(500L * KIB, 540L * KIB);

        deploy(3, 400);
        assertThat(problem(3)).isEmpty();
        int collections = cluster.node(1).collections;
        cluster.advance(Duration.ofMinutes(2));
        assertThat(cluster.node(1).collections - collections).isLessThan(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000})
    void otherDataDoesNotInheritTheRoomOfSmallMessages(int messageBytes) {
        upgradeBacklogThatFits();
        ALL.forEach(id -> cluster.node(id).liveBytes = null);
        for (int left = cluster.await(queue().stats()).ready(); left > 0; left--) {
            cluster.await(
                    cluster.await(queue().take(CHECKS, CHECKS)).orElseThrow().ack());
        }

        for (int round = 0; round < 3; round++) {
            cluster.advance(CHECKS);
            fillTo(2000, messageBytes);
        }

        assertThat(state().footprint()).isLessThan(440L * KIB);
    }

    /** Starts embedded nodes whose applications leave the heap free. */
    private void startEmbedded() {
        embedded = true;
        liveBytes = () -> 0;
        startAll(400);
    }

    private long fillWhileTheLimitRises(int messageBytes) {
        for (int round = 0; round < 5; round++) {
            fillTo(4000, messageBytes);
            cluster.advance(CHECKS);
        }
        return state().footprint() / KIB;
    }

    private void restartAllAndStayReady() {
        for (int id : List.of(3, 2, 1)) {
            restart(id, 400);
            cluster.elect(1);
            cluster.advance(CHECKS);
            assertThat(problem(id)).as("node %d", id).isEmpty();
        }
    }

    private void collectInApplications() {
        ALL.forEach(id -> cluster.node(id).garbageBytes = 0);
        cluster.advance(CHECKS);
    }

    /** Leaves the reports of release 0.6.0, whose embedded nodes took a credit as servers do. */
    private void fillWithCredit(int kib) {
        liveBytes = () -> (3200 / 3 * 2 - 400) * KIB + state().footprint() / 2;
        startAll(400);
        for (int round = 0; round < 4; round++) {
            fillTo(kib, 100);
            cluster.advance(CHECKS);
        }
        assertThat(state().footprint()).isGreaterThanOrEqualTo((long) kib * KIB);
        assertThat(state().budget().smallestHeap().capacity()).isGreaterThan(450 * KIB);
        embedded = true;
        liveBytes = () -> 0;
    }

    @ParameterizedTest
    @ValueSource(ints = {390, 402, 480})
    void embeddedNodesThatHadACreditRestartWithoutACollection(int backlogKib) {
        fillWithCredit(backlogKib);

        restartAllAndStayReady();
        restartAllAndStayReady();

        assertThat(ALL).allMatch(id -> cluster.node(id).collections == 0);
        assertThat(accepts(100)).isTrue();
        assertThat(state().budget().smallestHeap().capacity() > 400 * KIB).isEqualTo(backlogKib > 400);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 300, 384})
    void embeddedNodeWithALoweredHeapDoesNotKeepItsCredit(int capacityKib) {
        fillWithCredit(480);
        liveBytes = () -> 8L * capacityKib * KIB; // No collection shows free heap.

        deploy(3, capacityKib);

        assertThat(problem(3)).get().asString().contains("at least -Xmx");
        assertThat(accepts(100)).isTrue();
    }

    @Test
    void embeddedNodeKeepsToTheEstimateAlsoAfterARestart() {
        startEmbedded();
        assertThat(fillWhileTheLimitRises(100)).isBetween(390L, 400L);
        assertThatThrownBy(() -> cluster.await(queue().offer(new byte[100])))
                .hasMessageContainingAll("set the budget", "zab.recipes.heap-capacity");
        assertThat(fits(cluster.zab(1).config().put("billing:a", new byte[20_000])))
                .isTrue();
        assertThat(ALL).allMatch(id -> cluster.node(id).collections == 0);

        restartAllAndStayReady();
        collectInApplications();

        assertThat(accepts(100)).isFalse();
    }

    @Test
    void embeddedNodeUsesFreeHeapWhileTheBudgetIsSet() {
        startEmbedded();
        cluster.await(cluster.zab(1).process().submit(null, new BudgetCommand.SetBudget(500 * KIB), done -> done));
        assertThat(fillWhileTheLimitRises(100)).isBetween(490L, 505L);
        assertThat(ALL).allMatch(id -> cluster.node(id).collections == 0);

        cluster.await(cluster.zab(1).process().submit(null, new BudgetCommand.SetBudget(Budget.UNSET), done -> done));
        cluster.advance(CHECKS);

        assertThat(state().budget().smallestHeap().capacity()).isEqualTo(400 * KIB);
    }

    @Test
    void embeddedNodeThatStartsAboveTheEstimateUsesFreeHeap() {
        embedded = true;
        liveBytes = () -> 0;
        startAll(1000);
        while (state().footprint() < 440 * KIB) {
            cluster.await(queue().offer(new byte[16], 0, Duration.ofDays(1)));
        }

        for (int id : List.of(3, 2, 1)) {
            restart(id, 400);
            cluster.elect(1);
            collectInApplications();
        }

        assertThat(ALL).allMatch(id -> problem(id).isEmpty() && cluster.node(id).collections == 0);
        assertThat(accepts(100)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {350, 402, 440, 480})
    void embeddedNodesCollectOnceAtAnUpgradeOnlyIfTheirBacklogExceedsTheEstimate(int backlogKib) {
        cluster = ScriptedCluster.withRulesOf(3);
        embedded = true;
        liveBytes = () -> 0;
        startAll(1000);
        fillTo(backlogKib, 100);
        restartAllAndStayReady();

        cluster.completeUpgrade();
        cluster.advance(Duration.ofMinutes(1));

        assertThat(accepts(100)).isTrue();
        assertThat(ALL)
                .allMatch(id -> problem(id).isEmpty() && cluster.node(id).collections == (backlogKib > 400 ? 1 : 0));
        restartAllAndStayReady();
        assertThat(accepts(100)).isTrue();
    }

    @Test
    void serverWhoseCollectorLeavesNoGapsFillsItsEstimateWithLargeValues() {
        startAll(3000);
        ALL.forEach(id -> cluster.node(id).recipes.heap().ownProcess(true));

        fillWhileTheLimitRises(200_000);

        assertThat(state().usedBytes()).isBetween(2700L * KIB, 3000L * KIB);
    }

    @Test
    void storeStopsWhereAVoterWithAnotherCollectorIsFull() {
        startAll(1000);
        ALL.forEach(id -> cluster.node(id).recipes.heap().shareWithStore(() -> (id == 3 ? 400 : 200) * KIB));
        cluster.advance(CHECKS);

        assertThat(cluster.node(1).recipes.heap().storeLimit()).isBetween(490L * KIB, 500L * KIB);
        assertThat(cluster.node(3).recipes.heap().storeLimit()).isBetween(990L * KIB, 1000L * KIB);
    }

    @Test
    void recipesGetOnlyWhatTheRecordsLeaveWithoutWaitingForTheRegularCheck() {
        embedded = true;
        startAll(1000);
        ALL.forEach(id -> cluster.node(id).recipes.heap().shareWithRecords(() -> 600 * KIB));
        fillTo(1000, 10_000);

        assertThat(state().footprint()).isBetween(350L * KIB, 400L * KIB);
        assertThat(cluster.node(1).recipes.heap().usedBytes()).isEqualTo(state().footprint());
        assertThat(cluster.node(1).recipes.heap().storeBytes()).isZero();

        ALL.forEach(id -> cluster.node(id).recipes.heap().shareWithRecords(() -> 0));
        cluster.advance(CHECKS);
        assertThat(accepts(100_000)).isTrue();
    }

    @Test
    void smallVoterThatRestartsWithFullRecordsIsReadyAndLimitsTheRecipes() {
        embedded = true;
        startAll(2000);
        deploy(3, 1000);
        restart(3, 1000);
        ALL.forEach(id -> cluster.node(id).recipes.heap().shareWithRecords(() -> 1100 * KIB));
        cluster.advance(CHECKS);

        assertThat(cluster.node(3).recipes.heap().outOfServiceReason()).isEmpty();
        assertThat(state().budget().limit()).isZero();
        assertThat(cluster.node(1).recipes.heap().loggedCapacityBytes(PeerId.of(3)))
                .hasValue(1000 * KIB);
    }

    @Test
    void valuesThatShareMemoryEarnNoRoom() {
        liveBytes = () -> 0;
        startAll(400);
        for (int round = 0; round < 5; round++) {
            fillTo(2000, 20_000);
            cluster.advance(CHECKS);
        }

        assertThat(state().footprint()).isLessThan(425L * KIB);
    }

    /** An overwrite can double a value of the store without changing its charge. */
    @Test
    void keyValueStoreEarnsNoRoom() {
        liveBytes = () -> (3200 / 3 * 2 - 400 + 100) * KIB + state().footprint();
        startAll(400);
        fillTo(150, 100);
        ALL.forEach(id -> cluster.node(id).recipes.heap().shareWithStore(() -> 200 * KIB));
        cluster.advance(CHECKS);

        assertThat(cluster.node(1).recipes.heap().storeLimit() + state().footprint())
                .isEqualTo(400 * KIB);
    }

    /** A slightly larger value can waste much more of a heap region. */
    @Test
    void paddingOfLargeValuesEarnsNoRoom() {
        liveBytes = () -> 0;
        startAll(2000);
        for (int round = 0; round < 5; round++) {
            fillTo(4000, 200_000);
            cluster.advance(CHECKS);
        }

        assertThat(state().budget().smallestHeap().capacity()).isEqualTo(2000 * KIB);
    }
}
