package io.zab.sqlite;

import static io.zab.sqlite.PausedSyncs.PAGES;
import static io.zab.sqlite.PausedSyncs.WAL;
import static io.zab.sqlite.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Snapshot;
import io.zab.sqlite.PausedSyncs.Call;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.ProgressHandler;

/** The test's thread is the apply thread. Each row fills a page. */
@Timeout(120)
@Tag("integration")
class PageFlusherTest {
    private static final int ROWS = 2200;
    private static final int PAGE_BYTES = 4096;
    private static final String STATE = "PRAGMA integrity_check; PRAGMA user_version; SELECT sum(v) FROM t";

    /** The fsyncs of a flush with two rounds. */
    enum Phase {
        FIRST_WAL,
        FIRST_PAGES,
        SECOND_WAL,
        SECOND_PAGES
    }

    @TempDir
    Path root;

    private final PausedSyncs syncs = new PausedSyncs();
    private final ExecutorService others = Executors.newCachedThreadPool();
    private DrivenDatabase db;
    private long updates;

    /** The database's file before any update. */
    private byte[] original;

    @BeforeEach
    void open() throws IOException {
        db = new DrivenDatabase(root, "CREATE TABLE t (id INTEGER PRIMARY KEY, v, filler); PRAGMA user_version = -7");
        db.run("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT " + ROWS
                + ") INSERT INTO t SELECT i, 0, zeroblob(3900) FROM n");
        db.commit();
        db.machine.close();
        original = read(PAGES);
        db.machine.fsync = syncs;
        db.machine.open(db.folder);
    }

    @AfterEach
    void close() throws Exception {
        syncs.resumeAll();
        others.shutdown();
        assertThat(others.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        db.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"scan", "check", "copy"})
    void pagesThatAViewHeldBackAreSyncedWhileCommitsContinue(String kind) throws Exception {
        Snapshot view = view(kind);
        update(ROWS);
        write(view).get();

        Call wal = syncs.next(WAL);
        update(1);
        assertThat(copiedFrames()).isZero();
        wal.succeed();
        Call pages = syncs.next(PAGES);
        assertThat(copiedFrames()).isGreaterThan(ROWS);
        assertThat(uncopiedFrames()).as("SQLite would sync at the WAL's end").isOne();
        update(1);
        assertThat(db.query(STATE)).isEqualTo(expected());
        pages.succeed();

        assertNextCommitResetsTheWal();
    }

    @ParameterizedTest
    @ValueSource(strings = {"scan", "check", "copy"})
    void cancelledViewEndsAtOnceAndIsFlushedWithoutAnotherCommit(String kind) throws Exception {
        Snapshot view = view(kind);
        update(ROWS);
        var cancelling = new OutputStream() {
            int written;

            @Override
            public void write(int b) throws IOException {
                if (written++ > 0) {
                    Thread.currentThread().interrupt();
                    throw new IOException("cancelled");
                }
            }
        };

        assertThatThrownBy(beside(() -> view.writeTo(new DataOutputStream(cancelling)))::get)
                .hasCauseInstanceOf(IOException.class);

        passRound();
        assertNextCommitResetsTheWal();
    }

    @Test
    void viewThatHeldLittleBackStartsNoFlush() throws Exception {
        Snapshot view = view("scan");
        update(100);
        write(view).get();

        assertThat(isPinned()).isFalse();
    }

    @Test
    void flushWaitsForAnOpenTransactionAndCommitsNothingOfIt() throws Exception {
        awaitOpenTransaction();
        assertThat(others.submit(() -> Sqlite.read(db.machine, sql -> SqlMachine.execute(sql, STATE)))
                        .get())
                .isEqualTo(expected());

        db.commit();
        updates++;

        syncs.next(PAGES).succeed();
        assertNextCommitResetsTheWal();
    }

    @Test
    void closeEndsAFlushThatWaitsForAnOpenTransaction() throws Exception {
        awaitOpenTransaction();

        db.close();

        assertThat(db.folder.resolve(WAL)).doesNotExist();
        assertRestartHasAllUpdates();
    }

    @Test
    void roundsEndIfTheWritesOutrunTheDisk() throws Exception {
        Call pages = reach(Phase.FIRST_PAGES);
        update(ROWS);
        pages.succeed();

        await(() -> !isPinned());
        assertThat(syncs.hasNext()).isFalse();
    }

    @Test
    void roundsEndIfSteadyWritesLeaveAsMuchAfterEach() throws Exception {
        Call wal = reach(Phase.SECOND_WAL);
        update(ROWS / 4);
        wal.succeed();
        Call pages = syncs.next(PAGES);
        update(ROWS / 4);
        pages.succeed();

        await(() -> !isPinned() || syncs.hasNext());
        assertThat(syncs.hasNext()).as("a third round").isFalse();
        update(1);
        assertThat(db.folder.resolve(WAL)).isEmptyFile();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void secondViewKeepsItsRowsAndGetsItsOwnRound(boolean olderEndsFirst) throws Exception {
        byte[] olderRows = db.contents();
        Snapshot older = view("scan");
        update(ROWS);
        byte[] newerRows = db.contents();
        Snapshot newer = view("scan");
        update(ROWS / 2);

        write(olderEndsFirst ? older : newer).get();
        syncs.next(WAL).succeed();
        Call pages = syncs.next(PAGES);
        assertThat(write(olderEndsFirst ? newer : older).get()).isEqualTo(olderEndsFirst ? newerRows : olderRows);
        pages.succeed();

        passRound();
        assertNextCommitResetsTheWal();
    }

    @Test
    void viewOfALargeWalClosesWithoutWaitingForTheFlush() throws Exception {
        reach(Phase.FIRST_WAL);
        db.run("CREATE TABLE big AS SELECT zeroblob(60e6)");
        db.commit();
        Database view = db.machine.opened().view();
        update(1);

        Future<?> closing = beside(view::close);
        await(() -> {
            update(1);
            return closing.isDone();
        });

        closing.get();
        assertThat(isPinned()).isTrue();
        syncs.resumeAll();
        assertNextCommitResetsTheWal();
    }

    @Test
    void walIsResetAlthoughEachViewBeginsDuringTheFlushOfTheLast() throws Exception {
        Call wal = reach(Phase.FIRST_WAL);
        db.run("CREATE TABLE big AS SELECT zeroblob(60e6)");
        db.commit();

        for (int views = 1; views <= 5; views++) {
            Database view = db.machine.opened().view();
            wal.succeed();
            syncs.next(PAGES).succeed();
            wal.thread().join();
            update(1);
            Future<?> closing = beside(view::close);
            if (views < 5) {
                wal = syncs.next(WAL);
            } else {
                closing.get();
            }
        }

        update(1);
        assertThat(db.folder.resolve(WAL)).isEmptyFile();
        assertThat(db.query(STATE)).isEqualTo(expected());
    }

    @ParameterizedTest
    @EnumSource
    void powerLossKeepsEverySyncedCommit(Phase phase) throws Exception {
        Call call = reach(phase);
        // A power loss during the WAL's fsync may lose the commits of this round.
        long durable = switch (phase) {
            case FIRST_WAL -> 0;
            case FIRST_PAGES, SECOND_WAL -> ROWS;
            case SECOND_PAGES -> updates;
        };
        // SQLite syncs the WAL before it copies a frame. A frame has a header of 24 bytes, and the WAL one of 32.
        int synced = 32 + copiedFrames() * (24 + PAGE_BYTES);
        update(10);

        byte[] wal = read(WAL);
        assertThat(afterPowerLoss(Arrays.copyOf(wal, synced))).isEqualTo("ok -7 " + durable);
        assertThat(afterPowerLoss(Arrays.copyOf(wal, wal.length - 100))).isEqualTo("ok -7 " + (updates - 10));
        assertThat(afterPowerLoss(wal)).isEqualTo(expected());
        call.succeed();
    }

    @ParameterizedTest
    @EnumSource
    void failedSyncFailsCommitsAndSyncsAndKeepsTheWal(Phase phase) throws Exception {
        Call call = reach(phase);
        call.fail();
        call.thread().join();

        assertThatThrownBy(db::commit).hasRootCauseMessage("Input/output error");
        assertThatThrownBy(db.machine::sync).hasRootCauseMessage("Input/output error");
        db.close();
        Files.write(db.folder.resolve(PAGES), original);
        assertRestartHasAllUpdates();
    }

    /** SQLite now reads the copied pages from the database, where the system may have dropped them. */
    @ParameterizedTest
    @ValueSource(strings = {"query", "command", "export", "scan", "check", "copy"})
    void nothingReadsThePagesAfterTheirSyncHasFailed(String kind) throws Exception {
        Call pages = reach(Phase.FIRST_PAGES);
        db.run(STATE); // A later command finds the transaction open.
        pages.fail();
        pages.thread().join();

        assertThatThrownBy(() -> {
                    switch (kind) {
                        case "query" ->
                            others.submit(() -> Sqlite.read(db.machine, sql -> SqlMachine.execute(sql, STATE)))
                                    .get();
                        case "command" -> db.run(STATE);
                        case "export" -> db.machine.opened().export(root.resolve("export.db"), () -> false);
                        default -> write(view(kind)).get();
                    }
                })
                .hasRootCauseMessage("Input/output error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scan", "check", "copy"})
    void viewThatIsOpenWhenASyncFailsFailsToo(String kind) throws Exception {
        Call pages = reach(Phase.FIRST_PAGES);
        Snapshot view = view(kind);
        pages.fail();
        pages.thread().join();

        assertThatThrownBy(write(view)::get).hasRootCauseMessage("Input/output error");
    }

    @Test
    void migrationUsesTheWritersConnectionOnlyWhileAFlushCannot() throws Exception {
        try (var upgraded = new DrivenDatabase(root, "CREATE TABLE a (v)", "CREATE TABLE b (v)")) {
            OpenDatabase open = upgraded.machine.opened();
            List<Boolean> excluded = new ArrayList<>();
            ProgressHandler.setHandler(open.writer().db.connection, 1, new ProgressHandler() {
                @Override
                protected int progress() {
                    excluded.add(open.wal().isWriting());
                    return 0;
                }
            });

            upgraded.migrate(2);

            assertThat(excluded).containsOnly(true);
        }
    }

    @Test
    void syncBesideAFailingSyncOfTheWalFailsToo() throws Exception {
        Call wal = reach(Phase.FIRST_WAL);
        Future<?> sync = waitingBeside(db.machine::sync);
        wal.fail();

        assertThatThrownBy(sync::get).hasRootCauseMessage("Input/output error");
    }

    @Test
    void failedCopyOfThePagesIsLeftToTheNextCommit() throws Exception {
        Call wal = reach(Phase.FIRST_WAL);
        db.machine.opened().writer().db.execute("PRAGMA query_only = ON");
        wal.succeed();
        wal.thread().join();
        db.machine.opened().writer().db.execute("PRAGMA query_only = OFF");

        update(1);

        assertThat(db.folder.resolve(WAL)).isEmptyFile();
        assertThat(db.query(STATE)).isEqualTo(expected());
    }

    @ParameterizedTest
    @EnumSource
    void closeWaitsOnlyForTheSyncInFlight(Phase phase) throws Exception {
        Call call = reach(phase);
        update(300);
        Future<?> closing = waitingBeside(db::close);
        call.succeed();
        closing.get();

        assertThat(syncs.hasNext()).isFalse();
        assertThat(call.thread().isAlive()).isFalse();
        assertThat(db.folder.resolve(WAL)).doesNotExist();
        assertRestartHasAllUpdates();
    }

    @ParameterizedTest
    @EnumSource
    void syncThatFailsDuringACloseKeepsTheWal(Phase phase) throws Exception {
        Call call = reach(phase);
        Future<?> closing = waitingBeside(db::close);
        call.fail();
        closing.get();

        Files.write(db.folder.resolve(PAGES), original);
        assertRestartHasAllUpdates();
    }

    @ParameterizedTest
    @EnumSource
    void fullCopyReplacesTheDatabaseDuringAFlush(Phase phase) throws Exception {
        byte[] copy = write(view("copy")).get();
        Path replaced = db.folder;
        Call call = reach(phase);

        Future<?> restoring = waitingBeside(() -> db.restore(out -> out.write(copy)));
        call.succeed();
        restoring.get();

        assertThat(replaced).doesNotExist();
        updates = 0;
        reach(Phase.FIRST_PAGES).succeed();
        assertNextCommitResetsTheWal();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void flushKeepsTheLockOnTheDatabaseAndCloseLeavesNoDescriptor() throws Exception {
        reach(Phase.SECOND_PAGES).succeed();
        await(() -> !isPinned());
        assertThat(descriptorsOfTheDatabase()).anyMatch(info -> info.contains("POSIX"));

        db.close();

        assertThat(descriptorsOfTheDatabase()).isEmpty();
    }

    private List<String> descriptorsOfTheDatabase() throws IOException {
        List<String> found = new ArrayList<>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path each : descriptors) {
                try {
                    if (Files.isSameFile(each, db.folder.resolve(PAGES))) {
                        found.add(Files.readString(Path.of("/proc/self/fdinfo").resolve(each.getFileName())));
                    }
                } catch (NoSuchFileException _) {
                    // It belonged to another thread.
                }
            }
        }
        return found;
    }

    private Call reach(Phase phase) throws Exception {
        Snapshot view = view("check");
        update(ROWS);
        write(view).get();
        for (Phase each : Phase.values()) {
            Call call = syncs.next(each.name().endsWith("WAL") ? WAL : PAGES);
            if (each == phase) {
                return call;
            } else if (each == Phase.FIRST_PAGES) {
                update(ROWS / 4);
            }
            call.succeed();
        }
        throw new AssertionError(phase);
    }

    private void passRound() throws InterruptedException {
        syncs.next(WAL).succeed();
        syncs.next(PAGES).succeed();
    }

    private void awaitOpenTransaction() throws Exception {
        Call wal = reach(Phase.FIRST_WAL);
        db.run("UPDATE t SET v = v + 1 WHERE id = 1");
        wal.succeed();
        await(() -> LockSupport.getBlocker(wal.thread()) instanceof FutureTask);
    }

    /** Any page that was written to the database may be old, new or torn. */
    private String afterPowerLoss(byte[] wal) throws Exception {
        byte[] pages = read(PAGES);
        Random random = new Random(wal.length);
        for (int at = 0; at < original.length; at += PAGE_BYTES / 2) {
            if (random.nextBoolean()) {
                System.arraycopy(original, at, pages, at, PAGE_BYTES / 2);
            }
        }
        Path disk = Files.createTempDirectory(root, "disk");
        Files.write(disk.resolve(WAL), wal);
        try (Connection restarted = SqlMachine.plain(Files.write(disk.resolve(PAGES), pages))) {
            return SqlMachine.execute(restarted, STATE);
        }
    }

    private void assertNextCommitResetsTheWal() throws Exception {
        await(() -> !isPinned());
        assertThat(uncopiedFrames()).isLessThan(10);
        update(1);
        assertThat(db.folder.resolve(WAL)).isEmptyFile();
        assertThat(db.query(STATE)).isEqualTo(expected());
    }

    private void assertRestartHasAllUpdates() throws IOException {
        db.machine.open(db.folder);
        assertThat(db.query(STATE)).isEqualTo(expected());
    }

    private String expected() {
        return "ok -7 " + updates;
    }

    private void update(int rows) throws IOException {
        assertThat(db.run("UPDATE t SET v = v + 1 WHERE id <= " + rows)).isEmpty();
        db.commit();
        updates += rows;
    }

    private Snapshot view(String kind) {
        return switch (kind) {
            case "scan" -> db.machine.replicaContents();
            case "check" -> db.machine.integrityCheck();
            default -> db.machine.snapshot();
        };
    }

    private Future<byte[]> write(Snapshot view) {
        return others.submit(() -> {
            var bytes = new ByteArrayOutputStream();
            view.writeTo(new DataOutputStream(bytes));
            return bytes.toByteArray();
        });
    }

    private interface Action {
        void run() throws Exception;
    }

    private Future<?> beside(Action action) {
        return others.submit(() -> {
            action.run();
            return null;
        });
    }

    /** Returns once the action waits for the flush. */
    private Future<?> waitingBeside(Action action) throws Exception {
        var thread = new CompletableFuture<Thread>();
        Future<?> result = beside(() -> {
            thread.complete(Thread.currentThread());
            action.run();
        });
        await(() -> thread.get().getState() != Thread.State.RUNNABLE
                && Arrays.toString(thread.get().getStackTrace()).matches(".*(Waiting.forEnd|syncFile).*"));
        return result;
    }

    private boolean isPinned() {
        return db.machine.opened().flusher().isPinned();
    }

    private byte[] read(String name) throws IOException {
        return Files.readAllBytes(db.folder.resolve(name));
    }

    private int copiedFrames() throws IOException {
        return walIndexField(96);
    }

    private int uncopiedFrames() throws IOException {
        return walIndexField(16) - copiedFrames();
    }

    /** Reads SQLite's {@code mxFrame} or {@code nBackfill}. Windows locks the bytes after them. */
    private int walIndexField(int offset) throws IOException {
        try (var in = Files.newInputStream(db.folder.resolve(PAGES + "-shm"))) {
            return ByteBuffer.wrap(in.readNBytes(100))
                    .order(ByteOrder.nativeOrder())
                    .getInt(offset);
        }
    }
}
