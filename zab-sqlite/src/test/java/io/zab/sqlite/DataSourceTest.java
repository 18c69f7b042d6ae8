package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.Mount;
import io.zab.PeerId;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.sql.Connection;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.Calendar;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(300)
class DataSourceTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String COUNT = "SELECT count(*) FROM t";
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n";

    private final TestCluster<Mount<Run, String, SqlMachine>> cluster = TestCluster.start(3, builder -> {
        var mount = Mount.of(1, "sql", 1, SqlMachine.CODEC, new SqlMachine(Scripts.of("CREATE TABLE t (v)")));
        builder.mount(mount);
        return mount;
    });

    @AfterEach
    void close() {
        cluster.close();
    }

    private DataSource source(boolean local) {
        return local ? Sqlite.localDataSource(cluster.get(1)) : Sqlite.dataSource(cluster.get(1));
    }

    private void insert(int node) {
        cluster.get(node).propose(new Run("INSERT INTO t VALUES (1)"), WAIT).join();
    }

    private CompletableFuture<?> copy() {
        return cluster.node(2).admin().repair(PeerId.of(1), PeerId.of(2), WAIT);
    }

    @ParameterizedTest
    @Tag("integration")
    @ValueSource(booleans = {true, false})
    void librariesSeeEachWriteAndNoPartOfAFullCopy(boolean local) {
        DataSource source = source(local);
        var readOnly = new TransactionTemplate(new DataSourceTransactionManager(source));
        readOnly.setReadOnly(true);
        Supplier<Integer> spring =
                () -> JdbcClient.create(source).sql(COUNT).query(Integer.class).single();
        List<Supplier<Integer>> libraries = List.of(
                spring,
                () -> readOnly.execute(_ -> spring.get()),
                () -> Jdbi.create(source)
                        .inTransaction(
                                handle -> handle.select(COUNT).mapTo(int.class).one()),
                () -> DSL.using(source, SQLDialect.SQLITE).fetchSingle(COUNT).into(int.class));
        for (int rows = 1; rows <= 40; rows++) {
            insert(local ? 1 : 2);
            assertThat(libraries.get(rows % 4).get()).isEqualTo(rows);
        }

        var copy = copy();
        for (int i = 0; !copy.isDone(); i++) {
            try {
                assertThat(libraries.get(i % 4).get()).isEqualTo(40);
            } catch (RuntimeException e) {
                assertThat((Throwable) Failures.unwrap(e)).isInstanceOf(SQLTransientException.class);
            }
        }
        copy.join();
        assertThat(libraries).allMatch(library -> library.get() == 40);
    }

    @Test
    void resultSetThatEndsAtItsRowLimitKeepsNoOldView() throws SQLException {
        insert(2);
        insert(2);
        try (Connection db = source(false).getConnection();
                var page = db.prepareStatement("SELECT * FROM t")) {
            page.setMaxRows(1);
            var rows = page.executeQuery();
            assertThat(List.of(rows.next(), rows.next())).containsExactly(true, false);
            insert(2);

            assertThat(execute(db, COUNT)).isEqualTo("3");
            assertThat(rows.next()).isFalse();
            assertThat(page.executeQuery().next()).isTrue();
        }
    }

    @Test
    void keptConnectionSeesOneCommitOnlyDuringATransaction() throws SQLException {
        try (Connection db = source(false).getConnection()) {
            var kept = db.prepareStatement(COUNT);
            for (int rows = 0; rows < 10; rows++) {
                assertThat(kept.executeQuery().getInt(1)).isEqualTo(rows);
                insert(2);
            }
            db.setAutoCommit(false);
            assertThat(kept.executeQuery().getInt(1)).isEqualTo(10);
            insert(1);
            assertThat(execute(db, COUNT)).isEqualTo("10");
            db.commit();
            assertThat(kept.executeQuery().getInt(1)).isEqualTo(11);

            assertThat(kept.getConnection()).isSameAs(db);
            assertThat(db.getMetaData().getTables(null, null, "t", null).next()).isTrue();
            for (String write : List.of("DELETE FROM t", "WITH x AS (SELECT 1) INSERT INTO t SELECT * FROM x")) {
                assertThatThrownBy(() -> execute(db, write)).hasMessageContaining("propose a command");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failed", "closed", "cleared"})
    void statementThatNeverRanLeavesNoBarrierForTheNextBorrower(String fate) throws SQLException {
        try (Connection db = source(false).getConnection()) {
            execute(db, COUNT);
            switch (fate) {
                case "failed" ->
                    assertThatThrownBy(() -> db.prepareStatement("SELECT unknown FROM t"))
                            .isInstanceOf(SQLException.class);
                case "closed" -> db.prepareStatement(COUNT).close();
                default -> db.prepareStatement(COUNT).clearParameters();
            }
            cluster.isolate(1);
            insert(2);
            CompletableFuture<Void> healed = CompletableFuture.runAsync(cluster::heal);
            assertThat(execute(db, COUNT)).isEqualTo("1");
            healed.join();
        }
    }

    @Test
    void resultSetThatACommitHasClosedThrows() throws SQLException {
        insert(1);
        insert(1);
        try (Connection db = source(false).getConnection()) {
            var query = db.prepareStatement("SELECT v FROM t");
            var rows = query.executeQuery();
            assertThat(rows.next()).isTrue();
            db.setAutoCommit(false);
            assertThatThrownBy(rows::next).hasMessageContaining("closed");
            assertThat(query.executeQuery().next()).isTrue();
        }
    }

    @Test
    void queryReadsTheDatesThatSqliteWrites() throws SQLException {
        try (Connection db = source(false).getConnection()) {
            var rows = db.createStatement()
                    .executeQuery("SELECT '2013-01-01' AS day, '2013-01-01T10:15', '10:15:30', 'soon'");
            assertThat(rows.getDate("day")).isEqualTo(Date.valueOf("2013-01-01"));
            assertThat(rows.getTimestamp(2)).isEqualTo(Timestamp.valueOf("2013-01-01 10:15:00"));
            assertThat(rows.getTime(3)).isEqualTo(Time.valueOf("10:15:30"));
            assertThat(rows.getObject(1, Date.class)).isEqualTo(Date.valueOf("2013-01-01"));
            assertThat(rows.getTimestamp(1, Calendar.getInstance(TimeZone.getTimeZone("GMT+2")))
                            .toInstant())
                    .isEqualTo("2012-12-31T22:00:00Z");
            assertThatThrownBy(() -> rows.getDate(4)).isInstanceOf(SQLException.class);
        }
    }

    @Test
    void connectionOfAStoppedNodeIsNotValid() throws SQLException {
        try (Connection db = source(true).getConnection()) {
            assertThat(db.isValid(1)).isTrue();
            assertThatThrownBy(() -> db.isValid(-1)).isInstanceOf(SQLException.class);
            cluster.stop(1);
            assertThat(db.isValid(1)).isFalse();
        }
    }

    @Test
    void whatAPoolLeavesOpenFixesNoView() throws SQLException {
        try (Connection db = source(false).getConnection()) {
            assertThat(db.getMetaData().getTables(null, null, "t", null).next()).isTrue();
            db.setAutoCommit(false);
            try (var test = db.createStatement()) {
                test.execute("SELECT 1");
            }
            insert(2);
            assertThat(execute(db, COUNT)).isEqualTo("1");
        }
        assertThatThrownBy(cluster.get(1).read(_ -> Jdbi.create(source(true)).open())::get)
                .hasMessageContaining("apply thread");
    }

    @Test
    void closingAConnectionClosesItsResultSetsOfMetadata() throws SQLException {
        Connection db = source(false).getConnection();
        var tables = db.getMetaData().getTables(null, null, "t", null);
        assertThat(tables.next()).isTrue();
        db.close();
        assertThat(tables.isClosed()).isTrue();
    }

    @Test
    @Tag("long")
    void closingAConnectionClosesAResultSetOfMetadataThatHasTimedOut() throws SQLException {
        Connection db = source(false).getConnection();
        var tables = db.getMetaData().getTables(null, null, "t", null);
        assertThat(tables.next()).isTrue();
        cluster.await(
                "a timeout", WAIT, () -> catchThrowable(() -> tables.getString(3)) instanceof SQLTimeoutException);
        db.getMetaData().getTableTypes().close();
        db.close();
        assertThat(tables.isClosed()).isTrue();
    }

    @Test
    void forgottenConnectionBlocksNeitherACopyNorAClose() throws SQLException {
        insert(1);
        Connection db = source(false).getConnection();
        var rows = db.createStatement().executeQuery("SELECT * FROM t");

        copy().join();

        assertThatThrownBy(rows::next).isInstanceOf(SQLTransientException.class);
        assertThat(db.createStatement().executeQuery(COUNT).getInt(1)).isEqualTo(1);
        cluster.stop(1);
        assertThatThrownBy(() -> execute(db, COUNT)).isInstanceOf(SQLTransientException.class);
    }

    @Test
    @Tag("integration")
    void timeoutEndsAViewAndALocalSourceNeedsNoQuorum() throws SQLException {
        insert(1);
        cluster.kill(2);
        cluster.kill(3);
        try (Connection db = source(true).getConnection()) {
            db.setAutoCommit(false);
            var statement = db.createStatement();
            statement.setQueryTimeout(1);
            assertThatThrownBy(() -> statement.executeQuery(ENDLESS)).isInstanceOf(SQLTimeoutException.class);
            assertThatThrownBy(() -> execute(db, COUNT)).isInstanceOf(SQLTimeoutException.class);

            db.rollback();
            assertThat(execute(db, COUNT)).isEqualTo("1");
        }
    }
}
