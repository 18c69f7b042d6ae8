package io.zab.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.OnDiskStateMachine;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.embedded.Zab;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.Main;
import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the offline commands on the directory of an application that keeps a database. */
@Timeout(60)
class CheckpointCommandsTest {
    @TempDir
    private Path root;

    private final OnlyABookmark database = new OnlyABookmark();
    private String data;

    private static final class OnlyABookmark implements OnDiskStateMachine {
        volatile Path folder;

        @Override
        public byte[] open(Path empty) {
            folder = empty;
            return null;
        }

        @Override
        public void commit(byte[] bookmark) throws IOException {
            Files.write(folder.resolve("bookmark"), bookmark);
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}

        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(0);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readByte();
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.none();
        }
    }

    @BeforeEach
    void writeACheckpoint() throws Exception {
        data = root.resolve("data").toString();
        try (Zab zab = Zab.standalone(Path.of(data), builder -> builder.stateMachine(database))) {
            zab.node().propose(new byte[1]).get();
            zab.node().admin().takeSnapshot(Duration.ofMinutes(1)).get();
        }
    }

    @Test
    void verifyNamesTheDatabaseThatItCannotCheck() {
        assertThat(run(0, "verify", "--data", data))
                .contains(database.folder.getFileName() + ", which only the application can check");
    }

    @Test
    void verifyRejectsADirectoryWhoseDatabaseIsMissing() throws IOException {
        Files.move(database.folder, root.resolve("elsewhere"));

        assertThat(run(4, "verify", "--data", data))
                .contains("MISSING", "Bring back")
                .doesNotContain("all checksums match");
        assertThat(JsonReader.parseObject(run(4, "verify", "--data", data, "--json")
                        .lines()
                        .findFirst()
                        .orElseThrow()))
                .containsEntry("usable", false);
    }

    @Test
    void salvageAsksForTheApplicationsStateMachinesAndWritesNothing() {
        String out = root.resolve("backup").toString();
        // The checkpoint may be after the position that takeSnapshot returns, because the node also reports its heap.
        String end = Backups.planSalvage(Path.of(data)).zxid().toString();

        assertThat(run(4, "salvage", "--data", data, "--out", out))
                .contains("Backups.salvage with the application's state machines");
        assertThat(run(4, "salvage", "--data", data, "--out", out, "--up-to", end, "--accept-loss-after", end))
                .contains("Backups.salvageUpTo with its state machines");
        assertThat(Path.of(out)).doesNotExist();
    }

    private static String run(int status, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        int actual = Main.run(new Terminal(out, out), arguments);
        assertThat(actual).as(bytes.toString(UTF_8)).isEqualTo(status);
        return bytes.toString(UTF_8);
    }
}
