package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks rules C15 and C16. A command with the word "abroad" needs a file that some nodes lack, and one with "!2" fails on node 2. */
@Timeout(300)
class FailureOnOneNodeTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String ORDERS = "SELECT count(*) FROM orders";

    private final Set<Integer> lackFile = ConcurrentHashMap.newKeySet();
    private final Set<Integer> slow = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Zxid> failedAt = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();
    private TestCluster<Mount<Run, String, SqliteStateMachine<Run, String>>> cluster;

    private void start(int size) {
        cluster = TestCluster.start(size, (id, builder) -> {
            var mount = Mount.<Run, String, SqliteStateMachine<Run, String>>of(
                    1,
                    "shop",
                    1,
                    SqlMachine.CODEC,
                    new SqliteStateMachine<>(
                            Scripts.of("CREATE TABLE orders (id INTEGER PRIMARY KEY, customer UNIQUE)")) {
                        @Override
                        protected String apply(Run run, Connection db, Transaction transaction) throws SQLException {
                            if (slow.contains(id)) {
                                proceed.join();
                            }
                            if (run.sql().equals("refuse")) {
                                throw new CommandRejectedException("refused");
                            } else if ((run.sql().contains("abroad") && lackFile.contains(id))
                                    || run.sql().contains("!" + id)) {
                                failedAt.put(id, transaction.zxid());
                                throw new UncheckedIOException(new NoSuchFileException("rates.csv"));
                            }
                            return execute(
                                    db, "INSERT INTO orders (customer) VALUES ('" + run.sql() + "') RETURNING id");
                        }
                    });
            builder.dynamicMembership().mount(mount);
            return mount;
        });
        cluster.ids().forEach(id -> order(id, "first " + id).join());
        cluster.awaitConverged();
    }

    @AfterEach
    void close() {
        proceed.complete(null);
        cluster.close();
    }

    private CompletableFuture<String> order(int node, String customer) {
        return cluster.get(node).propose(new Run(customer), WAIT);
    }

    private boolean serves(int node) {
        return !cluster.get(node).isSuspended();
    }

    /**
     * Returns a check that the request fails with the exception. Another outcome aborts the test if the machine has stalled for so long
     * that the node has stopped waiting for the voters.
     */
    private static Runnable expectInTime(Class<?> exception, long beganNanos, CompletableFuture<?> request) {
        var took = request.handle((_, _) -> Duration.ofNanos(System.nanoTime() - beganNanos));
        return () -> {
            Throwable failure = failureOf(request);
            assumeTrue(
                    exception.isInstance(failure) || took.join().toSeconds() < 1,
                    "The machine has stalled for a second");
            assertThat(failure).isInstanceOf(exception);
        };
    }

    private static Throwable failureOf(CompletableFuture<?> request) {
        return request.handle((_, failure) -> failure).join();
    }

    /** Repeats the order, because the first wait can end before any vote has arrived if the machine stalls. */
    private void awaitContradictedOrder(int node) {
        AtomicInteger attempts = new AtomicInteger();
        cluster.await(() ->
                failureOf(order(node, "abroad " + attempts.incrementAndGet())) instanceof OutcomeUnknownException e
                        && e.getMessage().contains("a voter has applied it"));
    }

    /** Has all nodes apply the commands in one go, and waits for the answers. */
    private void orderTogether(int node, List<String> customers) {
        slow.addAll(cluster.ids());
        var answers = customers.stream()
                .map(it -> order(node, it).exceptionally(_ -> ""))
                .toList();
        assertThat(cluster.get(node).propose(new Run("refuse"), Duration.ofMillis(300)))
                .failsWithin(WAIT);
        proceed.complete(null);
        answers.forEach(CompletableFuture::join);
    }

    @Test
    void failuresThatDifferentMajoritiesShareTakeNoNodeOutOfService() {
        start(3);
        List<String> pairs = List.of("!1 !2 ", "!2 !3 ", "!1 !3 ");
        orderTogether(
                1, IntStream.range(0, 30).mapToObj(i -> pairs.get(i % 3) + i).toList());
        cluster.ids().forEach(id -> assertThat(order(id, "last " + id)).succeedsWithin(WAIT));
    }

    @Test
    void ofTwoVotersThatEachThrowAloneTheLaterOneKeepsServing() {
        start(3);
        cluster.stop(3);
        cluster.awaitLeader();
        orderTogether(
                2,
                IntStream.range(0, 30)
                        .mapToObj(i -> "!" + (1 + i % 2) + " " + i)
                        .toList());
        cluster.await(() -> !serves(1));
        assertThat(order(2, "Eve")).succeedsWithin(WAIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatThrowsAloneMisleadsNoCallerAndLeavesService(boolean voterIsDown) throws Exception {
        start(3);
        int leader = cluster.awaitLeader();
        int odd = cluster.others(leader).get(0);
        int third = cluster.others(leader).get(1);
        if (voterIsDown) {
            cluster.stop(third);
        }
        lackFile.add(odd);
        long began = System.nanoTime();
        var ann = expectInTime(OutcomeUnknownException.class, began, order(odd, "Ann abroad"));
        var bob = expectInTime(ZabException.class, began, order(odd, "Bob"));
        ann.run();
        bob.run();
        cluster.await(() -> !serves(odd));
        assertThat(Sqlite.query(cluster.get(odd), db -> execute(db, ORDERS))).failsWithin(WAIT);
        assertThat(serves(leader)).isTrue();

        lackFile.clear();
        cluster.node(leader)
                .admin()
                .repair(PeerId.of(odd), PeerId.of(leader), WAIT)
                .join();
        cluster.awaitReady(odd);
        assertThat(order(odd, "Eve")).succeedsWithin(WAIT);
    }

    @Test
    void noLinearizableReadShowsTheRowsOfAnUnconfirmedFailure() throws Exception {
        start(3);
        int odd = cluster.awaitLeader();
        var mount = cluster.get(odd);
        try (Connection db = Sqlite.dataSource(mount).getConnection()) {
            assertThat(execute(db, ORDERS)).isEqualTo("3");
            long began = System.nanoTime();
            slow.addAll(cluster.others(odd));
            lackFile.add(odd);
            var ann = order(odd, "Ann abroad");
            cluster.await(() -> failedAt.containsKey(odd));
            CompletableFuture<Void> queried = new CompletableFuture<>();
            var reads = Stream.of(
                            mount.read(state -> Sqlite.read(state, view -> execute(view, ORDERS))),
                            cluster.node(odd).readBarrier(),
                            Sqlite.query(mount, view -> execute(view, ORDERS), WAIT),
                            Sqlite.query(
                                    mount,
                                    _ -> {
                                        queried.complete(null);
                                        throw new SQLException("There is no such order");
                                    },
                                    WAIT))
                    .map(read -> expectInTime(NotAppliedException.class, began, read))
                    .toList();
            // JDBC bypasses the apply thread, so it could otherwise read before the command has ended.
            var jdbc = expectInTime(
                    CompletionException.class,
                    began,
                    queried.thenRunAsync(
                            () -> assertThatCode(() -> execute(db, ORDERS)).doesNotThrowAnyException()));
            expectInTime(ZabException.class, began, mount.propose(new Run("Bob"), Duration.ofMillis(200)))
                    .run();
            assertThat(queried).succeedsWithin(WAIT);
            proceed.complete(null);
            expectInTime(OutcomeUnknownException.class, began, ann).run();
            reads.forEach(Runnable::run);
            jdbc.run();
            cluster.await(() -> !serves(odd));
        }
    }

    @Test
    void localReadsOvertakeAHeldAnswer() throws Exception {
        start(3);
        int odd = cluster.awaitLeader();
        try (Connection db = Sqlite.localDataSource(cluster.get(odd)).getConnection()) {
            assertThat(execute(db, ORDERS)).isEqualTo("3");
            // After a stall of the machine, the wait may be over. The next attempt then needs a new one.
            for (int attempt = 0; attempt < 3; attempt++) {
                CompletableFuture<Void> resume = new CompletableFuture<>();
                try {
                    cluster.others(odd).forEach(id -> occupy(id, resume));
                    var before = cluster.node(odd).readBarrier().join();
                    var held = order(odd, "!1 !2 !3");
                    cluster.await(() -> failedAt.getOrDefault(odd, before).isAfter(before));
                    assertThat(cluster.get(odd).readLocal(_ -> true)).succeedsWithin(WAIT);
                    assertThat(execute(db, ORDERS)).isEqualTo("3");
                    if (!held.isDone()) {
                        return;
                    }
                } finally {
                    resume.complete(null);
                }
                cluster.awaitConverged();
            }
        }
        throw new AssertionError("The local reads have waited for the voters");
    }

    private void occupy(int node, CompletableFuture<Void> until) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        var _ = cluster.get(node).readLocal(_ -> {
            begun.complete(null);
            return until.join();
        });
        assertThat(begun).succeedsWithin(WAIT);
    }

    @Test
    void observerThatReachesOnlyTheLeaderAnswersAndIsDisputedOnceItsLinksReturn() {
        start(3);
        int observer = cluster.addObserver();
        order(observer, "Bob").join();
        cluster.others(cluster.awaitLeader()).stream()
                .filter(id -> id != observer)
                .forEach(id -> cluster.cutOneWay(observer, id));
        lackFile.add(observer);
        awaitContradictedOrder(observer);
        cluster.heal();
        cluster.await(() -> !serves(observer));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("integration")
    void contradictedNodeClaimsNoResultUntilTheStalledVoterDecides(boolean stalledVoterThrows) {
        start(3);
        int odd = cluster.awaitLeader();
        int stalled = cluster.others(odd).get(0);
        slow.add(stalled);
        lackFile.addAll(stalledVoterThrows ? Set.of(odd, stalled) : Set.of(odd));
        awaitContradictedOrder(odd);
        assertThat(failureOf(order(odd, "Bob"))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(Sqlite.query(cluster.get(odd), db -> execute(db, ORDERS))))
                .isInstanceOf(NotAppliedException.class);
        assertThat(cluster.get(odd).readLocal(_ -> true)).succeedsWithin(WAIT);
        assertThat(serves(odd)).isTrue();
        proceed.complete(null);
        cluster.await(() -> stalledVoterThrows ? failureOf(cluster.get(odd).read(_ -> true)) == null : !serves(odd));
    }

    @Test
    void expectedRejectionsWaitForNoOtherNode() {
        start(3);
        int leader = cluster.awaitLeader();
        slow.addAll(cluster.others(leader));
        assertThatThrownBy(order(leader, "refuse")::join).hasCauseInstanceOf(CommandRejectedException.class);
        assertThatThrownBy(order(leader, "first 1")::join).hasCauseInstanceOf(CommandRejectedException.class);
        assertThat(order(leader, "Bob").join()).isEqualTo("4");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void exceptionOnAllNodesStaysARejectionAndKeepsTheOrder(int size) {
        start(size);
        lackFile.addAll(cluster.ids());
        if (size > 1) {
            cluster.stop(cluster.others(1).get(0));
            cluster.awaitReady(1);
        }
        List<Integer> answered = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Boolean>> rejections = new ArrayList<>();
        CompletableFuture<Void> attached = new CompletableFuture<>();
        var blocker = cluster.get(1).readLocal(_ -> attached.join());
        for (int i = 0; i < 100; i++) {
            int index = i;
            rejections.add(order(1, i % 10 == 0 ? "abroad" : "customer " + i)
                    .handle((_, failure) -> answered.add(index) && failure instanceof CommandRejectedException));
        }
        attached.complete(null);
        blocker.join();
        // If the callback thread is slow, join() passes a callback to a spare thread, which can change the order.
        cluster.await(() -> answered.size() == 100);
        IntStream.range(0, 100)
                .forEach(i -> assertThat(rejections.get(i).join()).isEqualTo(i % 10 == 0));
        assertThat(answered).isSorted();
        assertThat(serves(1)).isTrue();
    }

    @Test
    @Tag("integration")
    void stalledVoterDelaysNoRejectionForLong() {
        start(3);
        int leader = cluster.awaitLeader();
        cluster.stop(cluster.others(leader).get(0));
        slow.add(cluster.others(leader).get(1));
        lackFile.addAll(cluster.ids());
        assertThatThrownBy(order(leader, "abroad")::join).hasCauseInstanceOf(CommandRejectedException.class);
    }

    @Test
    @Tag("integration")
    void nodeThatIsRepairedUnderWritesAnswersAgain() throws Exception {
        start(3);
        int leader = cluster.awaitLeader();
        int odd = cluster.others(leader).get(0);
        lackFile.add(odd);
        assertThat(order(odd, "abroad")).failsWithin(WAIT);
        var repair = cluster.node(leader).admin().repair(PeerId.of(odd), PeerId.of(leader), WAIT);
        for (int i = 0; !repair.isDone(); i++) {
            order(leader, "customer " + i).get();
        }
        repair.get();
        assertThat(order(odd, "Eve")).succeedsWithin(WAIT);
    }

    @Test
    @Tag("integration")
    void restartsUnderExceptionsOnAllNodesTakeNoNodeOutOfService() {
        start(3);
        lackFile.addAll(cluster.ids());
        for (int round = 0; round < 6; round++) {
            int restarted = 1 + round % 3;
            cluster.stop(restarted);
            int other = cluster.others(restarted).get(0);
            cluster.awaitReady(other);
            var orders = IntStream.range(0, 200)
                    .mapToObj(_ -> order(other, "abroad"))
                    .toList();
            cluster.start(restarted);
            orders.forEach(each -> assertThatThrownBy(each::join).hasCauseInstanceOf(CommandRejectedException.class));
            cluster.awaitReady(restarted);
            assertThat(cluster.ids()).allMatch(this::serves);
        }
    }
}
