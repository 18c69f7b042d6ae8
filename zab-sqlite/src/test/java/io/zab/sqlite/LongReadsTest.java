package io.zab.sqlite;

import static io.zab.sqlite.PausedSyncs.PAGES;
import static io.zab.sqlite.PausedSyncs.WAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Each way to read a running node holds 9 MB back in the WAL. */
@Timeout(300)
@Tag("integration")
class LongReadsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String COUNT = "SELECT count(*) FROM t";

    enum Read {
        QUERY,
        CANCELLED_QUERY,
        TRANSACTION,
        ABANDONED_TRANSACTION,
        SPRING_TRANSACTION,
        EXHAUSTED_CURSOR,
        CLOSED_CURSOR
    }

    private final PausedSyncs syncs = new PausedSyncs();
    private final TestCluster<Mount<Run, String, SqlMachine>> cluster = TestCluster.start(1, builder -> {
        SqlMachine machine = new SqlMachine(Scripts.of("CREATE TABLE t (v); INSERT INTO t VALUES (1), (2)"));
        machine.fsync = syncs;
        var mount = Mount.of(1, "sql", 1, SqlMachine.CODEC, machine);
        builder.mount(mount);
        return mount;
    });

    @AfterEach
    void close() {
        syncs.resumeAll();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void writesAndQueriesContinueWhileTheHeldPagesAreSynced(Read read) throws Exception {
        holdPagesBack(read);

        syncs.next(WAL).succeed();
        syncs.next(PAGES);
        run("INSERT INTO t VALUES (4)");
        assertThat(count()).isEqualTo("4");
    }

    private void holdPagesBack(Read read) throws Exception {
        var source = Sqlite.dataSource(cluster.get(1));
        switch (read) {
            case QUERY, CANCELLED_QUERY -> {
                var began = new CompletableFuture<Boolean>();
                var mayEnd = new CompletableFuture<Boolean>().orTimeout(2, TimeUnit.MINUTES);
                var report = Sqlite.query(cluster.get(1), _ -> began.complete(true) && mayEnd.join(), WAIT);
                began.get();
                write();
                if (read == Read.CANCELLED_QUERY) {
                    report.cancel(true);
                }
                mayEnd.complete(true);
            }
            case TRANSACTION, ABANDONED_TRANSACTION -> {
                try (Connection db = source.getConnection()) {
                    db.setAutoCommit(false);
                    assertThat(SqlMachine.execute(db, COUNT)).isEqualTo("2");
                    write();
                    if (read == Read.TRANSACTION) {
                        db.commit();
                    }
                }
            }
            case SPRING_TRANSACTION ->
                new TransactionTemplate(new DataSourceTransactionManager(source)).executeWithoutResult(_ -> {
                    JdbcClient.create(source).sql(COUNT).query().singleValue();
                    write();
                });
            case EXHAUSTED_CURSOR, CLOSED_CURSOR -> {
                Connection db = source.getConnection(); // The node closes its statement.
                ResultSet rows = db.createStatement().executeQuery("SELECT v FROM t");
                write();
                if (read == Read.CLOSED_CURSOR) {
                    rows.close();
                } else {
                    assertThat(List.of(rows.next(), rows.next(), rows.next())).containsExactly(true, true, false);
                }
            }
        }
    }

    /** The read returns after the commit. */
    private void write() {
        run("INSERT INTO t VALUES (zeroblob(9e6))");
        cluster.get(1).read(_ -> true).join();
    }

    private void run(String sql) {
        assertThat(cluster.get(1).propose(new Run(sql), WAIT).join()).isEmpty();
    }

    private String count() throws Exception {
        return Sqlite.query(cluster.get(1), db -> SqlMachine.execute(db, COUNT), WAIT)
                .get();
    }
}
