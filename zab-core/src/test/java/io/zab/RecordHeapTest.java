package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.transport.InMemoryNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fills the record of a node without recipes, in a JVM of its own. */
@Tag("long")
@Timeout(300)
class RecordHeapTest {
    private static final Duration DEADLINE = Duration.ofMinutes(4);

    record Archive(NavigableMap<Long, byte[]> documents) {}

    /** The last column is the least that the values must reach. G1 and ZGC waste much of a region beside a large one. */
    @ParameterizedTest
    @CsvSource({"G1, 20, 14", "G1, 530000, 31", "Serial, 530000, 58", "Z, 20, 12", "Z, 300000, 8"})
    void fullRecordRefusesGrowthAndSurvivesASnapshotAndARestart(
            String collector, int valueBytes, int leastMib, @TempDir Path folder) throws Exception {
        Path log = folder.resolve("output");
        List<String> flags = List.of("-Xmx128m", "-XX:+Use" + collector + "GC", "-XX:+ExitOnOutOfMemoryError");
        Process process = Jvms.builder(flags, RecordHeapTest.class, folder.toString(), "" + valueBytes, "" + leastMib)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] args) throws Exception {
        Path data = Path.of(args[0], "data");
        byte[] value = new byte[Integer.parseInt(args[1])];
        int entries = fill(data, value);
        assertThat((long) entries * value.length >> 20).isGreaterThanOrEqualTo(Long.parseLong(args[2]));

        var archive = Replicated.of(1, "archive", Archive.class);
        try (ZabNode _ = start(archive, data)) {
            assertThat(archive.read().get().documents().size()).isEqualTo(entries);
            assertThat(passes(add(archive, entries, value))).isFalse();
            archive.execute(all -> all.documents().put(0L, value)).get();
            archive.execute(all -> all.documents().clear()).get();
            add(archive, 0, value).get();
        }
    }

    private static int fill(Path data, byte[] value) throws Exception {
        var archive = Replicated.of(1, "archive", Archive.class);
        try (ZabNode node = start(archive, data)) {
            int entries = 0;
            while (passes(add(archive, entries, value))) {
                entries = archive.read().get().documents().size();
            }
            node.admin().takeSnapshot(DEADLINE).get();
            return entries;
        }
    }

    private static CompletableFuture<?> add(Replicated<Archive> archive, long first, byte[] value) {
        return archive.execute(all -> {
            for (int i = 0; i <= 200_000 / value.length; i++) {
                all.documents().put(first + i, value);
            }
        });
    }

    private static boolean passes(CompletableFuture<?> update) throws InterruptedException {
        try {
            update.get();
            return true;
        } catch (ExecutionException e) {
            assertThat(e.getCause()).isInstanceOf(NotAppliedException.class).hasMessageContaining("-Xmx");
            return false;
        }
    }

    private static ZabNode start(Replicated<Archive> archive, Path data) {
        return ZabNode.builder()
                .id(1)
                .peers("1=localhost:1")
                .transport(new InMemoryNetwork().transport(1))
                .proposeTimeout(DEADLINE)
                .dataDir(data)
                .mount(archive.mount())
                .start();
    }
}
