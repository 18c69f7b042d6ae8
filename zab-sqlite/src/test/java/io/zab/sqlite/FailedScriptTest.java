package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Transaction;
import io.zab.testkit.cluster.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Version 2 adds a unique index, and a command that relies on it. */
@Tag("integration")
@Timeout(300)
class FailedScriptTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String INDEX = "CREATE UNIQUE INDEX IF NOT EXISTS once ON bookings (seat)";
    private static final String CORRECTED = "DELETE FROM bookings WHERE rowid > 1;" + INDEX;

    sealed interface Command {
        String seat();
    }

    @io.zab.Tag(1)
    record Import(String seat) implements Command {}

    @io.zab.Tag(value = 2, since = 2)
    record Book(String seat) implements Command {}

    private final class Seats extends SqliteStateMachine<Command, Integer> {
        Seats() {
            super(Scripts.of(scripts.toArray(String[]::new)));
        }

        @Override
        protected Integer apply(Command command, Connection db, Transaction transaction) throws SQLException {
            var insert = db.prepareStatement("INSERT INTO bookings VALUES (?)");
            insert.setString(1, command.seat());
            return insert.executeUpdate();
        }
    }

    private final List<String> scripts = new ArrayList<>(List.of("CREATE TABLE bookings (seat)"));
    private final TestCluster<Mount<Command, Integer, Seats>> cluster = TestCluster.start(3, builder -> {
        var mount = Mount.of(1, "seats", scripts.size(), Codec.records(Command.class), new Seats());
        builder.dynamicMembership().mount(mount);
        return mount;
    });

    @AfterEach
    void close() {
        cluster.close();
    }

    private CompletableFuture<Integer> propose(int node, Command command) {
        return cluster.get(node).propose(command, WAIT);
    }

    private void importDuplicate() {
        propose(1, new Import("A1")).join();
        propose(1, new Import("A1")).join();
    }

    private void release(String script) {
        scripts.add(script);
        cluster.ids().forEach(this::restart);
        cluster.ids().forEach(cluster::awaitReady);
    }

    private void restart(int node) {
        cluster.restart(node);
        cluster.await(() -> cluster.node(node).status().ready());
    }

    private static void assertRefused(CompletableFuture<Integer> booking) {
        assertThatThrownBy(booking::join)
                .cause()
                .isExactlyInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("script 2", "UNIQUE constraint", "new version");
    }

    private void assertBooksOnce(int node) {
        assertThat(propose(node, new Book("B2")).join()).isOne();
        assertThatThrownBy(propose(node, new Book("B2"))::join).hasCauseInstanceOf(CommandRejectedException.class);
    }

    @Test
    void commandOfAScriptThatSucceededIsAppliedAlsoAfterALaterFailure() {
        propose(1, new Import("A1")).join();
        release(INDEX);
        release("INSERT INTO bookings VALUES ('A1')");

        assertThat(cluster.get(2).read(Seats::failedScripts).join()).containsOnlyKeys(3);
        assertBooksOnce(2);
    }

    @Test
    void everyNodeRefusesOnlyTheCommandsOfAFailedScriptUntilItsCorrection() {
        importDuplicate();
        release(INDEX);
        cluster.awaitReady(cluster.addObserver());
        restart(2);

        for (int node : cluster.ids()) {
            assertRefused(propose(node, new Book("B2")));
            assertThat(propose(node, new Import("A1")).join()).isOne();
        }

        release(CORRECTED);
        assertBooksOnce(4);
    }

    @Test
    void commandThatWaitsForTheActivationIsRefusedIfTheScriptFails() {
        importDuplicate();
        // The command must also wait while the script runs.
        scripts.add("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000)"
                + " DELETE FROM bookings WHERE seat = (SELECT max(i) FROM n);" + INDEX);
        restart(1);
        CompletableFuture<Integer> waiting = propose(1, new Book("B2"));
        CompletableFuture<Integer> older = propose(1, new Import("A2"));

        restart(2);
        restart(3);

        assertRefused(waiting);
        assertThat(older.join()).isOne();
    }

    @Test
    void versionWithoutStatementsCorrectsNothing() {
        importDuplicate();
        release(INDEX);
        release("-- This version has no script.");

        assertRefused(propose(1, new Book("B2")));
    }

    @Test
    void unfinishedRolloutOfTheCorrectionBlocksNoOlderCommand() {
        importDuplicate();
        release(INDEX);
        scripts.add(CORRECTED);
        restart(1);

        CompletableFuture<Integer> booking = propose(1, new Book("B2"));

        assertThat(propose(1, new Import("A2")).join()).isOne();
        assertRefused(booking);
    }
}
