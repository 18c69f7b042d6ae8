package io.zab.sqlite;

import static io.zab.sqlite.PausedSyncs.PAGES;
import static io.zab.sqlite.PausedSyncs.WAL;
import static io.zab.sqlite.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.sqlite.PausedSyncs.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** The test's thread is the apply thread. Each row fills a page, and an ordinary checkpoint has about 1,000. */
@Timeout(180)
@Tag("integration")
class QueryFlushTest {
    private static final int ROWS = 2200;
    private static final long PATIENT = Long.MAX_VALUE / 4;

    @TempDir
    Path root;

    private final PausedSyncs syncs = new PausedSyncs();
    private final AtomicBoolean connectionsFail = new AtomicBoolean();
    private DrivenDatabase db;
    private long updates;

    @BeforeEach
    void open() throws IOException {
        db = new DrivenDatabase(root, Scripts.of("CREATE TABLE t (id INTEGER PRIMARY KEY, v, filler)"), _ -> {
            if (connectionsFail.get()) {
                throw new IllegalStateException("The application cannot define its functions");
            }
        });
        db.run("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT " + ROWS
                + ") INSERT INTO t SELECT i, 0, zeroblob(3900) FROM n");
        db.commit();
        db.machine.close();
        db.machine.fsync = syncs;
        db.machine.open(db.folder);
    }

    @AfterEach
    void close() throws IOException {
        syncs.resumeAll();
        db.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1200, ROWS})
    void pagesThatAQueryHeldBackAreSyncedWhileCommitsAndQueriesContinue(int pages) throws Exception {
        Reader report = begin(0);
        update(pages);
        report.close();

        syncs.next(WAL).succeed();
        Call call = syncs.next(PAGES);
        update(1);
        assertThat(sum(PATIENT)).isEqualTo(updates);
        assertThat(walBytes()).as("no commit has reset the WAL").isGreaterThan(pages * 4096L);
        call.succeed();

        awaitUnpinned();
        assertThat(sum(PATIENT)).isEqualTo(updates);
    }

    @Test
    void queryThatHeldLittleBackStartsNoFlush() throws Exception {
        try (Reader report = begin(0)) {
            update(500);
            assertThat(report.hasView()).isTrue();
        }

        assertThat(isPinned()).isFalse();
    }

    /** SQLite ends the view at the last row, and a commit can come before the data source has noticed. */
    @Test
    void commitAfterTheLastRowOfACursorLeavesThePagesToTheFlush() throws Exception {
        try (Reader loan = readers().lend(() -> false)) {
            loan.beginView(false, 0);
            var rows = loan.lent.createStatement().executeQuery("SELECT v FROM t WHERE id < 3");
            update(1200);
            assertThat(List.of(rows.next(), rows.next(), rows.next())).containsExactly(true, true, false);
            update(1);
            update(1);

            assertThat(db.machine.opened().writer().db.rows("PRAGMA wal_checkpoint(PASSIVE)"))
                    .singleElement()
                    .satisfies(row -> assertThat(Long.parseLong(row[1]))
                            .as("the WAL's frames, and those that are copied")
                            .isGreaterThan(Math.max(1200, Long.parseLong(row[2]))));
        }

        passRound();
        awaitUnpinned();
    }

    @Test
    void queryThatOutlastsAFlushGetsTheNextOne() throws Exception {
        Reader first = begin(0);
        update(ROWS);
        first.close();
        Call wal = syncs.next(WAL);
        Reader second = begin(0);
        update(ROWS);
        wal.succeed();
        Call pages = syncs.next(PAGES);
        second.close();
        pages.succeed();

        passRound();
        assertNextCommitResetsTheWal();
    }

    @Test
    void shortQueriesThatKeepOverlappingGetAFlush() throws Exception {
        Reader[] open = {begin(0)};
        await(() -> {
            update(walBytes() < 9 << 20 ? 300 : 1);
            Reader next = begin(0);
            open[0].close();
            open[0] = next;
            return isPinned();
        });
        open[0].close();

        syncs.resumeAll();
        awaitUnpinned();
        assertThat(syncs.hasNext()).isTrue();
        assertThat(sum(PATIENT)).isEqualTo(updates);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nextReportWaitsForTheFlushOfALargeWalAndResetsIt(boolean virtual) throws Exception {
        Reader report = begin(0);
        grow(70);
        report.close();
        syncs.next(WAL).succeed();
        Call pages = syncs.next(PAGES);

        var next = new FutureTask<>(() -> sum(PATIENT));
        Thread thread = (virtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(next);
        await(() -> thread.getState() == Thread.State.TIMED_WAITING || next.isDone());
        update(1);
        assertThat(next).isNotDone();
        pages.succeed();

        assertThat(next.get()).isEqualTo(updates);
        assertThat(walBytes()).isZero();
    }

    @Test
    void shortQueryPassesTheFirstFlushOfALargeWal() throws Exception {
        Reader report = begin(0);
        grow(70);
        report.close();

        Call wal = syncs.next(WAL);
        assertThat(shortQueryWaits()).isFalse();
        wal.succeed();
        syncs.next(PAGES);
        assertThat(shortQueryWaits()).isFalse();
    }

    /** If short queries kept passing, each would cause another flush, and the queries that wait would never get their reset. */
    @ParameterizedTest
    @CsvSource({"20, false", "70, true", "140, true"})
    void shortQueryWaitsForARepeatedFlushOnlyIfTheWalIsLarge(int megabytes, boolean waits) throws Exception {
        Reader report = begin(0);
        grow(megabytes);
        report.close();
        Call first = syncs.next(WAL);
        Reader passing = begin(0);
        update(ROWS);
        first.succeed();
        Call pages = syncs.next(PAGES);
        passing.close();
        pages.succeed();

        Call repeated = syncs.next(WAL);
        assertThat(shortQueryWaits()).isEqualTo(waits);
        repeated.succeed();
        syncs.next(PAGES).succeed();

        assertNextCommitResetsTheWal();
        assertThat(shortQueryWaits()).isFalse();
    }

    @Test
    void walIsResetAlthoughEachQueryBeginsDuringTheFlushOfTheLast() throws Exception {
        Reader report = begin(0);
        grow(140);
        for (int flushes = 0; isPinned(); flushes++) {
            assertThat(flushes).isLessThan(5);
            report.close();
            Call wal = syncs.next(WAL);
            report = begin(0);
            wal.succeed();
            syncs.next(PAGES).succeed();
            wal.thread().join();
            update(1200);
        }
        report.close();

        assertNextCommitResetsTheWal();
    }

    @Test
    void closeEndsAFlushThatWaitsForAQuery() throws Exception {
        begin(0);
        update(ROWS);
        assertThat(isPinned()).isTrue();

        db.close();

        assertThat(db.folder.resolve(WAL)).doesNotExist();
        db.machine.open(db.folder);
        assertThat(sum(0)).isEqualTo(updates);
    }

    @Test
    void commitSucceedsIfTheFlushCannotOpenItsView() throws Exception {
        Reader report = begin(0);
        connectionsFail.set(true);
        update(ROWS);
        connectionsFail.set(false);
        report.close();

        assertNextCommitResetsTheWal();
    }

    @Test
    void failedSyncAfterAQueryFailsLaterQueriesAtOnce() throws Exception {
        Reader report = begin(0);
        grow(70);
        report.close();
        syncs.next(WAL).succeed();
        syncs.next(PAGES).fail();

        assertThatThrownBy(() -> sum(PATIENT)).hasRootCauseMessage("Input/output error");
        assertThatThrownBy(db::commit).hasRootCauseMessage("Input/output error");
    }

    @Test
    void failedSyncOfAQuerysOwnCheckpointIsRemembered() throws Exception {
        try (Database view = db.machine.opened().view()) {
            grow(70);
            assertThat(view.number("SELECT count(*) FROM t")).isEqualTo(ROWS);
        } // The apply thread's own view starts no flush.
        var failure = new SQLiteException("Input/output error", SQLiteErrorCode.SQLITE_IOERR_FSYNC);
        var writer = db.machine.opened().writer().db.connection;
        ProgressHandler.setHandler(writer, 1, new ProgressHandler() {
            @Override
            protected int progress() throws SQLException {
                if (walBytes() == 0) {
                    throw failure;
                }
                return 0;
            }
        });

        assertThatThrownBy(() -> sum(PATIENT)).hasMessageContaining("Input/output error");
        ProgressHandler.clearHandler(writer);

        assertThatThrownBy(db::commit).hasRootCause(failure);
    }

    private Readers readers() {
        return db.machine.opened().readers();
    }

    private Reader begin(long waitNanos) throws SQLException {
        Reader reader = readers().lend(() -> false);
        reader.beginView(true, waitNanos);
        return reader;
    }

    /** A query checks for cancellation before each wait, so this needs no clock. Its deadline is too short for a long query. */
    private boolean shortQueryWaits() throws SQLException {
        var checked = new AtomicBoolean();
        QueryAdmission admission = readers().wal.admission;
        admission.admit(checked, 1, () -> checked.compareAndSet(false, true));
        admission.release(checked);
        return checked.get();
    }

    private long sum(long waitNanos) throws SQLException {
        return Long.parseLong(
                readers().run(sql -> SqlMachine.execute(sql, "SELECT sum(v) FROM t"), () -> false, waitNanos));
    }

    private void update(int rows) throws IOException {
        assertThat(db.run("UPDATE t SET v = v + 1 WHERE id <= " + rows)).isEmpty();
        db.commit();
        updates += rows;
    }

    private void grow(int megabytes) throws IOException {
        assertThat(db.run("CREATE TABLE big AS SELECT zeroblob(" + megabytes + "e6)"))
                .isEmpty();
        db.commit();
    }

    private long walBytes() {
        return db.folder.resolve(WAL).toFile().length();
    }

    private void passRound() throws InterruptedException {
        syncs.next(WAL).succeed();
        syncs.next(PAGES).succeed();
    }

    private void assertNextCommitResetsTheWal() throws Exception {
        awaitUnpinned();
        update(1);
        assertThat(Files.size(db.folder.resolve(WAL))).isZero();
        assertThat(sum(0)).isEqualTo(updates);
    }

    private boolean isPinned() {
        return db.machine.opened().flusher().isPinned();
    }

    private void awaitUnpinned() throws Exception {
        await(() -> !isPinned());
    }
}
