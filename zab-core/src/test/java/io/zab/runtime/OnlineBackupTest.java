package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.THREE;
import static io.zab.runtime.BackupNodes.contents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.OverloadedException;
import io.zab.Snapshot;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import io.zab.runtime.BackupNodes.State;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class OnlineBackupTest extends BackupFixture {
    /** Starts a single node whose state machine returns this view. */
    private Running startWith(Snapshot view) {
        Journal journal = new Journal() {
            @Override
            public synchronized Snapshot snapshot() {
                return view;
            }
        };
        return nodes.start("1", 1, ONE, journal, _ -> {});
    }

    @Test
    void backupFromAnyVoterOrObserverHoldsAllAcknowledgedWrites() {
        List<Running> all = List.of(
                nodes.start("1", 1, THREE),
                nodes.start("2", 2, THREE),
                nodes.start("3", 3, THREE),
                nodes.start("9", 9, THREE, new Journal(), ZabNodeBuilder::observer));
        for (int i = 0; i < all.size(); i++) {
            Running writer = all.get((i + 1) % all.size());
            Zxid written = writer.write("line " + i);
            Path backup = root.resolve("from-" + i);

            Zxid zxid = all.get(i).backUp(backup);

            assertThat(zxid).isGreaterThanOrEqualTo(written).isEqualTo(Backups.verify(backup));
            assertThat(nodes.stateOf(backup)).isEqualTo(writer.state());
        }
    }

    @Test
    void backupDuringWritesHoldsExactlyTheStateAtItsZxid() {
        Running source = nodes.start("1", 1, ONE);
        source.write("first");
        CompletableFuture<Zxid> backup = source.node().admin().backup(file, LONG);
        while (!backup.isDone()) {
            source.write("more");
        }
        source.write("last");

        assertThat(nodes.stateOf(file).lines())
                .isEqualTo(source.state().lines().stream()
                        .filter(line -> !line.zxid().isAfter(backup.join()))
                        .toList());
    }

    @Test
    void newClusterCanBeBackedUpAtOnceIntoAPrivateFile() throws IOException {
        nodes.start("1", 1, ONE).backUp(file);

        assertThat(nodes.stateOf(file)).isEqualTo(new State(List.of(), 0));
        assertThat(contents(file.getParent())).containsOnlyKeys("", "backup");
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    /** The JDK's zip file system has no hard links. */
    @Test
    void backupIsWrittenToAFileSystemWithoutHardLinks() throws IOException {
        Running source = nodes.start("1", 1, ONE);
        source.write("kept");
        try (FileSystem zip = FileSystems.newFileSystem(root.resolve("volume.zip"), Map.of("create", "true"))) {
            Path directory = Files.createDirectory(zip.getPath("/backups"));
            Path target = directory.resolve("backup");

            source.backUp(target);

            try (Stream<Path> files = Files.list(directory)) {
                assertThat(files).containsExactly(target);
            }
            Files.copy(target, file);
        }
        assertThat(nodes.stateOf(file)).isEqualTo(source.state());
    }

    @Test
    void refusesExistingFileAndMissingDirectory() throws IOException {
        Running source = nodes.start("1", 1, ONE);
        Files.writeString(file, "precious");

        assertThatThrownBy(() -> source.backUp(file))
                .hasCauseInstanceOf(ZabException.class)
                .hasMessageContaining("already exists");
        assertThatThrownBy(() -> source.backUp(file.resolveSibling("missing/backup")))
                .hasMessageContaining("there is no directory");
        assertThat(file).hasContent("precious");
        assertThat(contents(file.getParent())).containsOnlyKeys("", "backup");
    }

    @Test
    void keepsAFileThatAppearsWhileTheBackupIsWritten() throws IOException {
        Running source = startWith(_ -> Files.writeString(file, "precious"));

        assertThatThrownBy(() -> source.backUp(file)).hasMessageContaining("already exists");
        assertThat(file).hasContent("precious");
        assertThat(contents(file.getParent())).containsOnlyKeys("", "backup");
    }

    @Test
    void failsAtTheDeadlineWithoutAQuorum() {
        ZabNode alone = nodes.start("1", 1, THREE).node();

        for (Duration deadline : List.of(Duration.ZERO, Duration.ofMillis(100))) {
            assertThatThrownBy(alone.admin().backup(file, deadline)::join)
                    .hasCauseInstanceOf(DeadlinePassedException.class);
        }
        alone.close();
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void failsAtTheDeadlineWhileTheViewHangs() {
        Semaphore resume = new Semaphore(0);
        Running source = startWith(_ -> resume.acquireUninterruptibly());
        source.write("ready");

        assertThatThrownBy(source.node().admin().backup(file, Duration.ofMillis(300))::join)
                .hasCauseInstanceOf(DeadlinePassedException.class);
        source.write("still serving");
        resume.release(2); // The trial snapshot writes a view too.
        source.node().close();
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void refusesAFifthBackupAndEndsTheOthersWhenTheNodeCloses() {
        Semaphore writing = new Semaphore(0);
        CompletableFuture<Void> failed = new CompletableFuture<>();
        Running source = startWith(_ -> {
            writing.release();
            failed.join();
        });
        List<CompletableFuture<Zxid>> running = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            running.add(source.node().admin().backup(file.resolveSibling("backup-" + i), LONG));
        }
        BackupNodes.await("four backups to write", () -> writing.availablePermits() == 4);
        assertThatThrownBy(() -> source.backUp(file)).hasCauseInstanceOf(OverloadedException.class);
        var _ = CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
                .whenComplete((_, _) -> failed.complete(null));

        source.node().close();

        running.forEach(backup -> assertThatThrownBy(backup::join).hasCauseInstanceOf(NodeClosedException.class));
        assertThatThrownBy(() -> source.backUp(file)).hasCauseInstanceOf(NodeClosedException.class);
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void viewThatThrowsAfterClosingItsStreamLeavesNoFile() {
        Running source = startWith(out -> {
            out.close();
            throw new IOException("half written");
        });

        assertThatThrownBy(() -> source.backUp(file)).hasMessageContaining("half written");
        assertThat(file.getParent()).isEmptyDirectory();
        source.write("still serving");
    }

    @Test
    void keepsTheDiskReserveEvenIfTheViewSwallowsTheError() {
        Journal large = new Journal() {
            @Override
            public synchronized Snapshot snapshot() {
                return out -> {
                    try {
                        out.write(new byte[2 << 20]);
                    } catch (IOException _) {
                        // As a PrintStream would.
                    }
                };
            }
        };
        Running source = nodes.start("1", 1, ONE, large, builder -> builder.diskReserve(Long.MAX_VALUE / 2));

        assertThatThrownBy(() -> source.backUp(file)).hasMessageContaining("diskReserve");
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void stateMachineThatCannotTakeAViewFailsOnlyTheBackup() {
        Running source = startWith(null);

        assertThatThrownBy(() -> source.backUp(file)).hasMessageContaining("snapshot() failed");
        source.write("still serving");
    }
}
