package io.zab.server.cli;

import static io.zab.server.cli.CommandRun.expect;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.http.internal.json.JsonReader;
import io.zab.message.BatchBuilder;
import io.zab.message.EpochEnds;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.storage.DiskStore;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code record} without a zxid, on logs whose batches and groups the test chooses. */
@Timeout(180)
class RecordListTest {
    private static final Instant TIME = Instant.parse("2026-12-29T09:14:07.312Z");

    @TempDir
    Path data;

    private DiskStore store;
    private Zxid last = Zxid.of(1, 0);

    @BeforeEach
    void open() throws IOException {
        store = DiskStore.open(
                new FileDisk(data), "a test", "main", PeerId.of(1), () -> new StorageId(new UUID(1, 1)), 1 << 16);
        store.perform(new StoreOp.SavePromise(new Promise(1, PeerId.of(1))));
        store.perform(new StoreOp.Append(new BatchBuilder(Zxid.NONE, last, 0, 0)
                .add(RecordKind.EPOCH, ByteBuffer.allocate(0))
                .build()));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void appendBatch(String... payloads) throws IOException {
        RequestBlock.Builder block = new RequestBlock.Builder(64);
        BatchBuilder batch = new BatchBuilder(last, last.plus(1), TIME.toEpochMilli(), 0);
        for (String payload : payloads) {
            last = last.plus(1);
            block.add(RecordKind.TRANSACTION, 7, 2, 1, last.counter(), ByteBuffer.wrap(payload.getBytes(ISO_8859_1)));
        }
        store.perform(new StoreOp.Append(batch.add(block.build()).build()));
    }

    private void stop() throws IOException {
        store.sync();
        store.close();
    }

    private List<String> files() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path path : all.sorted().toList()) {
                found.add(path + " " + Files.getLastModifiedTime(path)
                        + (Files.isDirectory(path) ? "" : Files.readString(path, ISO_8859_1)));
            }
        }
        return found;
    }

    @Test
    void printsOneEscapedLinePerTransaction() throws Exception {
        appendBatch("a\t\n\033\\\377", "", "x".repeat(100));
        stop();

        assertThat(expect(0, "record", "--data", data).out().lines())
                .containsExactly(
                        "1:1\t" + TIME + "\t2\t7\t6\ta\\x09\\x0a\\x1b\\x5c\\xff",
                        "1:2\t" + TIME + "\t2\t7\t0\t",
                        "1:3\t" + TIME + "\t2\t7\t100\t" + "x".repeat(64));
        assertThat(expect(0, "record", "--data", data, "--json", "--preview", 2)
                        .out()
                        .lines())
                .map(line -> JsonReader.parseObject(line).toString())
                .hasSize(3)
                .startsWith("{zxid=1:1, time=" + TIME + ", proposer=2, mount=7, bytes=6, payload=a\\x09}");
    }

    @Test
    void rangeMayBeginAndEndInsideABatch() throws Exception {
        appendBatch("open", "add 5", "add six\n", "close");
        stop();

        String shown = expect(0, "record", "--data", data, "--from", "1:2", "--to", "1:3")
                .out();

        DocumentedServers.assertPageShows("reference/cli.md", "--from 1:2 --to 1:3", shown);
        assertThat(expect(0, "record", "--data", data, "--from", "2:0").out()).isEmpty();
    }

    @Test
    void listsUpToADamagedRecordAndChangesNoFile() throws Exception {
        appendBatch("first");
        appendBatch("second");
        store.sync();
        appendBatch("third");
        stop();
        Path segment = data.resolve("log/0000000000000000-1.log");
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("second", "sekond"), ISO_8859_1);
        List<String> before = files();

        CommandRun run = expect(4, "record", "--data", data);

        assertThat(run.out()).hasLineCount(1).contains("first");
        assertThat(run.err()).contains("The record after 1:1", "0-1.log is corrupt at offset", "from 1:3");
        assertThat(expect(0, "record", "--data", data, "--from", "1:3").out()).contains("third");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void refusesARunningNodeAndWrongArguments() throws Exception {
        assertThat(expect(4, "record", "--data", data).err()).contains("stopped node");
        assertThat(expect(4, "record", "--data", data.resolve("log")).err()).contains("not a data directory");
        assertThat(expect(4, "record", "--data", data.resolve("none")).err()).contains("not a directory");
        assertThat(expect(2, "record", "--data", data, "--from", "1:2", "--to", "1:1")
                        .err())
                .contains("is after");
        assertThat(expect(2, "record", "--data", data, "--to", "seven").err()).contains("Not a zxid");
        assertThat(expect(2, "record", "--data", data, "--preview", -1).err()).contains("--preview is -1");
        assertThat(expect(2, "record", "--data", data, "--out", "payload").err())
                .contains("ZXID");
        assertThat(expect(2, "record", "1:1", "--data", data, "--to", "1:2").err())
                .contains("ZXID");
    }

    @Test
    @Tag("integration")
    void streamsALogInWhichEachGroupExceedsTheHeap(@TempDir Path other) throws Exception {
        for (int i = 1; i <= 80; i++) {
            appendBatch("x".repeat(1 << 20));
            if (i % 40 == 0) {
                store.sync();
            }
        }
        store.writeSnapshot(new SnapshotHeader(last, EpochEnds.of(last, 0), List.of(), List.of()))
                .close();
        store.perform(new StoreOp.PublishSnapshot(last, Zxid.NONE));
        stop();
        Path output = other.resolve("output");
        Process process = ChildJvm.builder(List.of("-Xmx24m"), Main.class, List.of("record", "--data", data.toString()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            assertThat(Files.readAllLines(output))
                    .filteredOn(line -> line.startsWith("1:"))
                    .hasSize(80);
        } finally {
            process.destroyForcibly();
        }
    }
}
