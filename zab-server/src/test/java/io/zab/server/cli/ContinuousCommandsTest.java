package io.zab.server.cli;

import static io.zab.server.cli.CommandRun.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Replicated;
import io.zab.Since;
import io.zab.Zxid;
import io.zab.embedded.Zab;
import io.zab.http.internal.json.JsonReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands on a folder of continuous backups, in which the quota of t1 goes from 1 to 20, and then by mistake to 0. */
@Timeout(180)
@Tag("integration")
class ContinuousCommandsTest {
    record Metering(Map<String, Long> quotas) {}

    record Grown(Map<String, Long> quotas, @Since(2) Map<String, String> names) {}

    private final Properties settings = new Properties();
    private Path folder;
    private Zxid good;
    private Instant beforeMistake;

    @TempDir
    Path root;

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).isPositive();
            LockSupport.parkNanos(1_000_000);
        }
    }

    @BeforeEach
    void write() throws Exception {
        settings.putAll(Map.of(
                "zab.standalone",
                "true",
                "zab.data-dir",
                root.resolve("data"),
                "zab.backup.dir",
                root.resolve("backups"),
                "zab.backup.continuous",
                "true"));
        var metering = Replicated.of(1, "metering", Metering.class);
        try (Zab zab = Zab.start(settings, node -> node.mount(metering.mount()))) {
            await(() -> zab.backupOverdue().isZero());
            for (long quota = 1; quota <= 20; quota++) {
                long value = quota;
                metering.execute(all -> all.quotas().put("t1", value)).get();
            }
            good = zab.node().readBarrier().get();
            beforeMistake = Instant.now();
            await(() -> System.currentTimeMillis() > beforeMistake.toEpochMilli());
            metering.execute(all -> all.quotas().put("t1", 0L)).get();
            folder = root.resolve("backups/default-" + zab.node().admin().clusterId());
        }
    }

    private Path largest(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("node-1"))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .max((a, b) -> Long.compare(a.toFile().length(), b.toFile().length()))
                    .orElseThrow();
        }
    }

    private Object[] restore(Object from, Object... more) {
        Object[] common = {"restore", "--from", from, "--data", root.resolve("restored"), "--name", "second", "--id", 1
        };
        return Stream.concat(Stream.of(common), Stream.of(more)).toArray();
    }

    @Test
    void restoreEndsAtATimeAndSaysWhere() throws Exception {
        String plan = expect(2, restore(folder, "--at", beforeMistake)).err();
        String zxid = plan.replaceFirst("(?s).*--accept-loss-after (\\S+).*", "$1");
        assertThat(plan).contains("The files lead to " + zxid + " (2");
        assertThat(expect(1, restore(folder, "--accept-loss-after", zxid)).err())
                .contains("Not restored", "as with --at " + zxid);

        expect(0, restore(folder, "--at", beforeMistake, "--accept-loss-after", zxid, "--epoch-above", 1 << 27));

        settings.putAll(Map.of("zab.data-dir", root.resolve("restored"), "zab.cluster", "second"));
        var metering = Replicated.of(1, "metering", Metering.class);
        try (Zab zab = Zab.start(settings, node -> node.mount(metering.mount()))) {
            assertThat(metering.read().get().quotas()).isEqualTo(Map.of("t1", 20L));
            await(() -> zab.backupOverdue().isZero());
        }
        assertThat(expect(1, restore(folder.getParent())).err()).contains("2 clusters", folder.toString());
    }

    @Test
    void exportShowsAMomentAndNamesIt() throws Exception {
        CommandRun latest = expect(0, "map", "export", "metering", "--from", folder);
        CommandRun earlier = expect(0, "map", "export", "metering.quotas", "--from", folder, "--at", good);

        assertThat(latest.out()).isEqualTo("{\"map\":\"quotas\",\"key\":\"t1\",\"value\":0}\n");
        assertThat(earlier.out()).endsWith("\"value\":20}\n");
        assertThat(earlier.err()).contains("the state up to " + good + " (2");
        assertThat(expect(2, "map", "export", "metering", "--at", good).err()).contains("give --from");
    }

    private List<Map<String, Object>> history(String map, Object... more) throws Exception {
        Object[] common = {"map", "history", map, "t1", "--from", folder, "--json"};
        return expect(0, Stream.concat(Stream.of(common), Stream.of(more)).toArray())
                .out()
                .lines()
                .map(JsonReader::parseObject)
                .toList();
    }

    @Test
    void historyHasEachChangeUpToAMoment() throws Exception {
        assertThat(history("metering.quotas", "--at", beforeMistake))
                .allSatisfy(line -> assertThat(line).containsEntry("node", 1L).containsKeys("time", "zxid"))
                .extracting(line -> line.get("value"))
                .containsExactlyElementsOf(LongStream.rangeClosed(1, 20).boxed().toList());
        assertThat(history("metering.quotas").getLast()).containsEntry("value", 0L);
        assertThat(expect(1, "map", "history", "metering.typo", "t1", "--from", folder)
                        .err())
                .contains("quotas");
        assertThat(expect(1, "map", "history", "metering.quotas", "t1", "--from", largest(".backup"))
                        .err())
                .contains("the cluster's folder");
    }

    @Test
    void mapsAndRecordsAddedAfterTheLastBackupHaveAnExportAndAHistory() throws Exception {
        var grown = Replicated.of(1, "metering", Grown.class);
        var added = Replicated.of(2, "added", Metering.class);
        try (Zab zab = Zab.start(settings, node -> node.mount(grown.mount()).mount(added.mount()))) {
            zab.node().awaitMountsActive(Duration.ofMinutes(1));
            grown.execute(all -> all.names().put("t1", "Zo\u00eb")).get();
            grown.execute(all -> all.names().clear()).get();
            added.execute(all -> all.quotas().put("t1", 7L)).get();
            await(() -> !Backups.verify(folder).isBefore(zab.node().status().appliedZxid()));
        }

        assertThat(largest(".backup").getFileName().toString()).startsWith("00000001");
        assertThat(history("metering.names"))
                .extracting(line -> line.get("value"))
                .containsExactly("Zo\u00eb", null);
        assertThat(expect(0, "map", "export", "added", "--from", folder).out()).contains("\"value\":7");
        assertThat(expect(1, "map", "export", "added", "--from", folder, "--at", good)
                        .err())
                .contains("Found no record");
    }

    @Test
    void historyNamesAGapAndResumesWithTheValueOfTheNextBackup() throws Exception {
        Path log = largest(".log");
        settings.put("zab.backup.interval", "1s");
        var metering = Replicated.of(1, "metering", Metering.class);
        try (Zab zab = Zab.start(settings, node -> node.mount(metering.mount()))) {
            Zxid restarted = zab.node().readBarrier().get();
            await(() -> !backupsAfter(restarted).isEmpty());
        }
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(bytes, bytes.length - 700));

        CommandRun run = expect(0, "map", "history", "metering.quotas", "t1", "--from", folder);

        assertThat(run.out())
                .contains("\tnode 1\t1\n")
                .endsWith("\tbackup\t0\n")
                .doesNotContain("\t20\n");
        assertThat(run.err()).contains("The changes between these periods are missing");
    }

    private List<File> backupsAfter(Zxid zxid) {
        return Stream.of(folder.resolve("node-1").toFile().listFiles((_, name) -> name.endsWith(".backup")))
                .filter(file -> !Backups.verify(file.toPath()).isBefore(zxid))
                .toList();
    }

    @Test
    void wrongMomentIsRefusedWithWhatWouldWork() throws Exception {
        assertThat(expect(1, restore(folder, "--at", "2020-01-01T00:00:00Z")).err())
                .contains("They cover", " to " + Backups.verify(folder));
        assertThat(expect(2, restore(folder, "--at", "yesterday")).err()).contains("neither a zxid");
        assertThat(expect(1, restore(largest(".backup"), "--at", good)).err()).contains("the cluster's folder");
        assertThat(expect(1, restore(largest(".log"))).err()).contains("log file", "the cluster's folder");
    }

    @Test
    void restoreOfOneFileNamesTheLaterLogBesideIt() throws Exception {
        assertThat(expect(2, restore(largest(".backup"))).err())
                .contains("hold later writes, up to " + Backups.verify(folder), folder.toString());
    }

    @Test
    void checkSaysHowFarTheLogReachesAndNamesCorruption() throws Exception {
        Zxid end = Backups.verify(folder);
        assertThat(expect(0, "check-backup", "--from", folder.getParent()).out())
                .contains("with its log, " + folder + " covers:", " to " + end + " (")
                .doesNotContain("damaged");
        assertThat(JsonReader.parseObject(expect(0, "check-backup", "--json", "--from", folder)
                                .out())
                        .toString())
                .contains("periods", "zxid=" + end);

        Path log = largest(".log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length - 700] ^= 1;
        Files.write(log, bytes);

        assertThat(expect(0, "check-backup", "--from", folder).out())
                .contains("damaged: " + log + " is corrupt at byte", "The cluster reached at least " + end);
        assertThat(expect(2, restore(folder)).err()).contains(log + " is corrupt", "are missing or corrupt");
    }
}
