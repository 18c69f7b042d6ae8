package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks rule C15. A command with the word "abroad" needs a file that some nodes lack. */
@Timeout(300)
class FailureOnOneNodeTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String ORDERS = "SELECT count(*) FROM orders";

    private final Set<Integer> lackFile = ConcurrentHashMap.newKeySet();
    private final Set<Integer> slow = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> missedFile = new CompletableFuture<>();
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
                            } else if (run.sql().contains("abroad") && lackFile.contains(id)) {
                                missedFile.complete(null);
                                throw new UncheckedIOException(new NoSuchFileException("rates.csv"));
                            }
                            return execute(
                                    db, "INSERT INTO orders (customer) VALUES ('" + run.sql() + "') RETURNING id");
                        }
                    });
            builder.mount(mount);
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
        var ann = order(odd, "Ann abroad");
        var bob = order(odd, "Bob");
        assertThatThrownBy(ann::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(bob).failsWithin(WAIT);
        assertThat(serves(odd)).isFalse();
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
    void noReadShowsTheRowsOfAnUnconfirmedFailure() throws Exception {
        start(3);
        int odd = cluster.awaitLeader();
        var local = Sqlite.localDataSource(cluster.get(odd));
        try (Connection db = local.getConnection()) {
            assertThat(execute(db, ORDERS)).isEqualTo("3");
            slow.addAll(cluster.others(odd));
            lackFile.add(odd);
            var ann = order(odd, "Ann abroad");
            assertThat(missedFile).succeedsWithin(WAIT);
            assertThat(cluster.get(odd).read(state -> 0, Duration.ofMillis(50))).failsWithin(WAIT);
            CompletableFuture<Void> queried = new CompletableFuture<>();
            List<CompletableFuture<?>> reads = List.of(
                    cluster.get(odd).readLocal(state -> Sqlite.read(state, view -> execute(view, ORDERS))),
                    Sqlite.query(cluster.get(odd), view -> execute(view, ORDERS), WAIT),
                    Sqlite.query(
                            cluster.get(odd),
                            view -> {
                                queried.complete(null);
                                throw new SQLException("There is no such order");
                            },
                            WAIT),
                    // JDBC bypasses the apply thread, so it could otherwise read before the command has ended.
                    queried.thenRunAsync(
                            () -> assertThatThrownBy(() -> execute(db, ORDERS)).isInstanceOf(SQLException.class)));
            assertThat(cluster.get(odd).propose(new Run("Bob"), Duration.ofMillis(300)))
                    .failsWithin(WAIT);
            assertThat(queried).succeedsWithin(WAIT);
            proceed.complete(null);
            assertThat(ann).failsWithin(WAIT);
            assertThat(reads.get(0)).failsWithin(WAIT);
            assertThat(reads.get(1)).failsWithin(WAIT);
            assertThatThrownBy(reads.get(2)::join).hasCauseInstanceOf(NotAppliedException.class);
            assertThat(reads.get(3)).succeedsWithin(WAIT);
        }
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
        var blocker = cluster.get(1).readLocal(state -> attached.join());
        for (int i = 0; i < 100; i++) {
            int index = i;
            rejections.add(order(1, i % 10 == 0 ? "abroad" : "customer " + i)
                    .handle((id, failure) -> answered.add(index) && failure instanceof CommandRejectedException));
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
                    .mapToObj(i -> order(other, "abroad"))
                    .toList();
            cluster.start(restarted);
            orders.forEach(each -> assertThatThrownBy(each::join).hasCauseInstanceOf(CommandRejectedException.class));
            cluster.awaitReady(restarted);
            assertThat(cluster.ids()).allMatch(this::serves);
        }
    }
}
