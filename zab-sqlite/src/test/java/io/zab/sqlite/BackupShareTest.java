package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.Mount;
import io.zab.NodeClosedException;
import io.zab.OverloadedException;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups to a share that hangs or is full. A large mount precedes the database in the file. */
@Timeout(300)
@Tag("integration")
class BackupShareTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int PART_BYTES = 1_500_000;

    private final List<Hang> hangs = new ArrayList<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private TestCluster<Mount<Run, String, SqlMachine>> cluster;
    private Path database;
    private Path share;
    private int files;

    @TempDir
    Path root;

    private static final class Padding implements TypedStateMachine<String, String> {
        @Override
        public String apply(String command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[PART_BYTES]);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.skipNBytes(PART_BYTES);
        }
    }

    /** A backup whose share stops answering at one call. Like a real one, it ignores interrupts. */
    private final class Hang {
        private final CompletableFuture<Thread> writer = new CompletableFuture<>();
        private final CompletableFuture<Void> resumed = new CompletableFuture<>();
        private volatile boolean interrupted;
        final Path file = nextFile();
        final CompletableFuture<Zxid> backup;

        Hang(int call, Duration deadline) throws Exception {
            hangs.add(this);
            AtomicInteger count = new AtomicInteger();
            backup = backUp(file, deadline, _ -> {
                if (count.getAndIncrement() == call) {
                    writer.complete(Thread.currentThread());
                    resumed.join();
                    interrupted = Thread.interrupted();
                }
            });
            CompletableFuture.anyOf(writer, backup.exceptionally(_ -> null)).get(1, TimeUnit.MINUTES);
            assertThat(writer.isDone() || deadline.compareTo(WAIT) < 0)
                    .as("only a short backup may end before it hangs: %s", backup)
                    .isTrue();
        }

        void resume() throws InterruptedException {
            resumed.complete(null);
            if (writer.isDone()) {
                writer.join().join(WAIT.toMillis());
            }
        }
    }

    @BeforeEach
    void start() throws Exception {
        share = Files.createDirectory(root.resolve("share"));
        cluster = TestCluster.start(1, builder -> {
            var mount = Mount.of(
                    2, "sql", 1, SqlMachine.CODEC, new SqlMachine("CREATE TABLE t (v); CREATE TABLE visits (n)"));
            builder.storage(Storage.directory(root.resolve("data")))
                    .mount(Mount.of(1, "padding", 1, Codec.strings(), new Padding()))
                    .mount(mount);
            return mount;
        });
        write("INSERT INTO t VALUES (zeroblob(" + PART_BYTES + ")); INSERT INTO visits VALUES (0)");
        database = Path.of(Sqlite.query(
                        cluster.get(1), db -> SqlMachine.execute(db, "SELECT file FROM pragma_database_list"), WAIT)
                .get());
        Path first = nextFile();
        backUp(first, WAIT, calls::add).get();
        Files.delete(first);
        assertThat(calls).contains("list", "open", "write", "free space", "fsync", "read", "rename", "delete");
    }

    @AfterEach
    void close() throws InterruptedException {
        for (Hang hang : hangs) {
            hang.resume();
        }
        cluster.close();
    }

    private Path nextFile() {
        return share.resolve(++files + ".backup");
    }

    private CompletableFuture<Zxid> backUp(Path file, Duration deadline, FaultyShare.Fault fault) {
        return cluster.node(1).admin().backup(new FaultyShare(fault).wrap(file), deadline);
    }

    private void write(String sql) {
        assertThat(cluster.get(1).propose(new Run(sql), WAIT).join()).isEmpty();
    }

    /** Returns all calls, but of a run of equal ones only the first and the last. */
    private int[] distinctCalls() {
        return IntStream.range(0, calls.size())
                .filter(i -> i == 0
                        || i == calls.size() - 1
                        || !calls.get(i).equals(calls.get(i - 1))
                        || !calls.get(i).equals(calls.get(i + 1)))
                .toArray();
    }

    /** SQLite can copy all of its WAL into the database only if no read transaction is older than the last commit. */
    private void awaitReusableWal(int call) throws Exception {
        write("UPDATE visits SET n = n + 1");
        Sqlite.query(cluster.get(1), _ -> "committed", WAIT).get();
        try (Connection db = SqlMachine.plain(database)) {
            cluster.await(
                    "a reusable WAL at call " + call + ", " + calls.get(call),
                    () -> SqlMachine.execute(db, "PRAGMA wal_checkpoint(PASSIVE)")
                            .matches("0\\|(\\d+)\\|\\1"));
        }
    }

    private void awaitNoCopy() {
        cluster.await("the deletion of the copy", () -> {
            try (Stream<Path> folders = Files.list(root.resolve("data/state"))) {
                return folders.noneMatch(folder -> folder.toString().contains(".copy-"));
            }
        });
    }

    @Test
    void pauseAtAnyCallHoldsNoReadTransactionAndOnlyDelaysTheBackup() throws Exception {
        for (int call : distinctCalls()) {
            Hang hang = new Hang(call, WAIT);

            awaitReusableWal(call);

            hang.resume();
            assertThat(hang.backup.get()).isEqualTo(Backups.verify(hang.file));
            Files.delete(hang.file);
        }
    }

    @Test
    void backupThatIsCancelledAtAnyCallFreesTheDataDiskAndLeavesNoPartialFile() throws Exception {
        for (int call : distinctCalls()) {
            Hang hang = new Hang(call, WAIT);
            awaitReusableWal(call);

            hang.backup.cancel(false);

            awaitNoCopy();
            hang.resume();
            assertThat(share).isDirectoryNotContaining("glob:**.tmp");
            Files.deleteIfExists(hang.file);
        }
    }

    @Test
    void backupOfTwentyMegabytesNeedsNoMoreFsyncsThanASmallOne() throws Exception {
        for (int i = 0; i < 17; i++) {
            write("INSERT INTO t VALUES (zeroblob(1000000))");
        }
        List<String> ofLarge = new CopyOnWriteArrayList<>();

        backUp(nextFile(), WAIT, ofLarge::add).get();

        assertThat(Collections.frequency(ofLarge, "fsync")).isEqualTo(Collections.frequency(calls, "fsync"));
    }

    @Test
    void fullShareFailsOnlyTheBackup() throws Exception {
        for (int call : IntStream.of(distinctCalls())
                .filter(i -> calls.get(i).equals("write"))
                .toArray()) {
            AtomicInteger count = new AtomicInteger();
            var backup = backUp(nextFile(), WAIT, _ -> {
                if (count.getAndIncrement() == call) {
                    throw new IOException("No space left on device");
                }
            });

            assertThatThrownBy(backup::join).hasMessageContaining("No space left");
            awaitReusableWal(call);
            awaitNoCopy();
            assertThat(share).isEmptyDirectory();
        }
    }

    @Test
    void deadlineFreesTheDataDiskWhileTheShareHangs() throws Exception {
        Hang hang = new Hang(calls.indexOf("write"), Duration.ofSeconds(1));
        // A stall of the machine can use up the deadline before the share hangs.
        for (int seconds = 4; !hang.writer.isDone() && seconds < 60; seconds *= 3) {
            hang.resume();
            hang = new Hang(calls.indexOf("write"), Duration.ofSeconds(seconds));
        }
        assertThat(hang.writer).isDone();

        assertThatThrownBy(hang.backup::join).hasCauseInstanceOf(DeadlinePassedException.class);

        awaitReusableWal(calls.indexOf("write"));
        awaitNoCopy();
    }

    @Test
    void nodeClosesAndStartsAgainWhileTheShareHangs() throws Exception {
        for (String call : List.of("list", "write", "free space", "fsync")) {
            assertThat(new Hang(calls.indexOf(call), WAIT).backup).isNotDone();
        }

        cluster.stop(1);
        cluster.start(1);

        write("UPDATE visits SET n = n + 1");
        for (Hang hang : hangs) {
            assertThatThrownBy(hang.backup::join).hasCauseInstanceOf(NodeClosedException.class);
            hang.resume();
            assertThat(hang.interrupted)
                    .as("an interrupt, which would wait for a real file")
                    .isFalse();
        }
        assertThat(share).isEmptyDirectory();
    }

    @Test
    void abandonedBackupsThatHangBlockOnlyTheirOwnDirectory() throws Exception {
        for (int i = 0; i < 4; i++) {
            new Hang(calls.indexOf("write"), WAIT).backup.cancel(false);
        }

        cluster.await(() -> cluster.node(1)
                .admin()
                .backup(root.resolve("local.backup"), WAIT)
                .handle((_, failure) -> failure == null)
                .get());
        assertThatThrownBy(backUp(nextFile(), WAIT, _ -> {})::join).hasCauseInstanceOf(OverloadedException.class);
    }
}
