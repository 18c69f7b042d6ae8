package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.Main;
import io.zab.server.kv.Condition;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvStore;
import io.zab.server.program.Terminal;
import io.zab.transport.InMemoryNetwork;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code verify} on a directory written by a real node. */
@Timeout(60)
class VerifyCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path data;

    @Test
    void describesAnIntactDirectory() throws Exception {
        write(() -> {});

        assertThat(verify()).isZero();
        assertThat(out()).contains("peer 1 of cluster test", "accepted    epoch 1", "all checksums match");
        assertThat(err()).isEmpty();

        assertThat(verify("--json")).isZero();
        assertThat(JsonReader.parseObject(out()))
                .containsEntry("sound", true)
                .containsEntry("promise", 1L)
                .containsKeys("firstZxid", "lastZxid", "records", "snapshots", "damages");
    }

    @Test
    void corruptDirectoryExitsWithFourAndNamesFileAndOffset() throws Exception {
        write(() -> {});
        Path segment;
        try (Stream<Path> files = Files.list(data.resolve("log"))) {
            segment = files.sorted().findFirst().orElseThrow();
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(100);
            int old = file.read();
            file.seek(100);
            file.write(old ^ 1);
        }

        assertThat(verify()).isEqualTo(4);
        assertThat(out()).contains("CORRUPT", segment.getFileName().toString(), "offset");
        assertThat(err()).contains("cannot be used", "quarantine").doesNotContain("\tat ");
    }

    @Test
    void rejectsADirectoryInUse() throws Exception {
        write(() -> assertThat(verify()).isEqualTo(4));

        assertThat(err()).contains("in use");
    }

    @Test
    void rejectsAFolderThatIsNotADataDirectory() {
        assertThat(verify()).isEqualTo(4);
        assertThat(err()).contains("not a data directory");
    }

    private void write(Runnable whileOpen) throws Exception {
        InMemoryNetwork network = new InMemoryNetwork();
        try (ZabNode node = ZabNode.builder()
                .cluster("test")
                .id(1)
                .peers("1=a:1")
                .dataDir(data)
                .transport(network.transport(1))
                .stateMachine(new KvStore())
                .start()) {
            node.awaitReady(Duration.ofSeconds(20));
            node.propose(new KvCommand.Delete("a", new Condition.Always()).encode())
                    .get();
            whileOpen.run();
        }
    }

    private int verify(String... more) {
        out.reset();
        err.reset();
        String[] arguments = Stream.concat(Stream.of("verify", "--data", "" + data), Stream.of(more))
                .toArray(String[]::new);
        return Main.run(
                new Terminal(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8)),
                arguments);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
