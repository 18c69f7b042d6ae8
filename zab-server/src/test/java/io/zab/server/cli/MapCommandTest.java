package io.zab.server.cli;

import static io.zab.server.cli.MeteringService.ACME;
import static io.zab.server.cli.MeteringService.ACME_JSON;
import static io.zab.server.program.ExitStatus.DONE;
import static io.zab.server.program.ExitStatus.FAILED;
import static io.zab.server.program.ExitStatus.MISUSED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Replicated;
import io.zab.server.cli.MeteringService.Use;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(300)
class MapCommandTest {
    @TempDir
    Path directory;

    record Names(Set<String> b) {}

    sealed interface Shape {
        @io.zab.Tag(1)
        record Dot() implements Shape {}

        @io.zab.Tag(2)
        record Line() implements Shape {}
    }

    record Drawing(Map<String, Shape> shapes) {}

    interface Later {
        sealed interface Shape {
            @io.zab.Tag(1)
            record Dot() implements Shape {}
        }

        record Drawing(Map<String, Shape> shapes) {}
    }

    private MeteringService start(String name) throws Exception {
        return new MeteringService(directory.resolve(name));
    }

    private MeteringService start(Map<String, ?> settings, Replicated<?>... records) throws Exception {
        return new MeteringService(directory.resolve("1"), settings, List.of(records));
    }

    private static String blocked(int count) {
        return IntStream.range(0, count)
                .mapToObj(key -> "{\"map\":\"blocked\",\"key\":\"" + (100_000 + key) + "\",\"value\":true}\n")
                .collect(Collectors.joining());
    }

    private Path file(String text, Charset charset) throws Exception {
        return Files.writeString(directory.resolve("in.jsonl"), text, charset);
    }

    @Test
    void entryIsReadCorrectedAndDeleted() throws Exception {
        try (MeteringService service = start("1")) {
            String use = "{\"tenant\":\"t1\",\"at\":\"1970-01-01T00:00:00Z\"}";
            service.run(DONE, "map", "put", "metering.ledger", use, "9007199254740993", "--expect", "null");
            service.run(
                    DONE, "map", "put", "metering.tenants", "a/b \"c\"", "@" + file("\uFEFF" + ACME_JSON, UTF_16LE));

            assertThat(service.metering.read().get().tenants()).containsOnly(Map.entry("a/b \"c\"", ACME));
            assertThat(service.run(DONE, "map", "get", "metering.ledger", use).out())
                    .isEqualTo("9007199254740993\n");
            assertThat(service.run(FAILED, "map", "delete", "metering.ledger", use, "--expect", "1")
                            .err())
                    .startsWith("expect: the key has another value");
            assertThat(service.run(DONE, "map", "delete", "metering.ledger", use)
                            .out())
                    .isEmpty();
            assertThat(service.run(DONE, "map", "delete", "metering.ledger", use)
                            .out())
                    .contains("no such key");
            service.run(FAILED, "map", "get", "metering.ledger", use);
        }
    }

    @Test
    void argumentCannotAddAChangeOrDeleteByAccident() throws Exception {
        try (MeteringService service = start("1")) {
            service.run(DONE, "map", "put", "metering.blocked", "t1", "true");

            service.run(MISUSED, "map", "put", "metering.blocked", "t2", "true},{\"key\":\"t1\",\"value\":null");
            service.run(MISUSED, "map", "put", "metering.blocked", "t1", "null");
            service.run(MISUSED, "map", "put", "metering.blocked", "t2", "true", "--expect", "");
            service.run(MISUSED, "map", "get", "metering", "t1");

            assertThat(service.metering.read().get().blocked()).containsExactly("t1");
        }
    }

    @Test
    void keysAndValuesCannotControlATerminal() throws Exception {
        String hostile = "\u001b[2J\u009b\u202e";
        try (MeteringService service = start("1")) {
            service.metering
                    .execute(all -> all.byMail().put(new MeteringService.Mail(hostile), hostile + "ë"))
                    .get();
            String key = "{\"address\":\"\\u001b[2j\\u009b\\u202e\"}";

            assertThat(List.of(
                            service.run(DONE, "map", "export", "metering").out(),
                            service.run(DONE, "map", "get", "metering.byMail", key)
                                    .out(),
                            service.run(FAILED, "map", "get", "metering.tenants", hostile + "ë")
                                    .err()))
                    .allMatch(text -> text.contains("\\u001b[2J\\u009b\\u202eë"))
                    .noneMatch(text -> text.contains("\u001b"));
        }
    }

    @Test
    void nodeBackupAndSalvageGiveTheSameExportAndItsImportDoesToo() throws Exception {
        Path backup = directory.resolve("one.backup");
        String exported;
        try (MeteringService service = start("1")) {
            service.run(DONE, "map", "import", "metering", file(blocked(60_000), UTF_8));
            service.metering
                    .execute(all -> {
                        all.tenants().put("t1", ACME);
                        List.of("t1", "t10").forEach(id -> all.ledger().put(new Use(id, Instant.EPOCH), 1L));
                    })
                    .get();
            exported = service.run(DONE, "map", "export", "metering").out();
            service.run(DONE, "backup", "--out", backup);
        }
        Path salvaged = directory.resolve("salvaged.backup");
        Path data = directory.resolve("1/data");
        Backups.salvageUpTo(
                data, Backups.planSalvage(data, Backups.planSalvage(data).zxid()), salvaged);

        assertThat(exported).hasLineCount(60_003).endsWith(blocked(60_000));
        for (Path from : List.of(backup, salvaged)) {
            assertThat(CommandRun.expect(DONE, "map", "export", "metering", "--from", from)
                            .out())
                    .isEqualTo(exported);
        }
        assertThat(CommandRun.expect(
                                DONE,
                                "map",
                                "export",
                                "metering.ledger",
                                "--from",
                                backup,
                                "--prefix",
                                "{\"tenant\":\"t1\"}")
                        .out())
                .hasLineCount(1);
        try (MeteringService copy = start("2")) {
            assertThat(copy.run(DONE, "map", "export", "metering").out()).isEmpty();
            copy.run(DONE, "map", "import", "metering", file(exported, UTF_8));
            assertThat(copy.run(DONE, "map", "export", "metering").out()).isEqualTo(exported);
        }
    }

    @Test
    void importTakesAFileAsPeopleSaveIt() throws Exception {
        String text = "\uFEFF\r\n{\"key\":\"Zoë\u0a0d\",\"value\":true}\r\n \r\n\uFEFF{\"key\":\"b\",\"value\":true}\r"
                + "{\"key\":\"c\",\"value\":true}";
        try (MeteringService service = start("1")) {
            for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                service.metering.execute(all -> all.blocked().clear()).get();

                assertThat(service.run(MISUSED, "map", "import", "metering.blocked", file(text + "\n{", charset))
                                .err())
                        .startsWith("Stopped at line 6: not JSON");

                assertThat(service.metering.read().get().blocked()).containsOnly("Zoë\u0a0d", "b", "c");
            }
        }
    }

    @Test
    void importStoresExactlyTheLinesBeforeARefusedOne() throws Exception {
        Map<String, String> errors = Map.of(
                "{\"map\":\"tenants\",\"key\":\"t\",\"value\":" + ACME_JSON.replace("500", "-1") + "}",
                "value: the service refuses it",
                "{\"map\":\"tenants\",\"key\":\"t\",\"value\":{}}",
                "value.name: this String is missing",
                "{\"map\":\"blocked\",\"key\":\"a\",\"value\":true},{}",
                "not JSON",
                "{\"map\":\"blocked\",\"key\":\"ë\",\"value\":true}",
                "the text is not UTF-8",
                "{\"map\":\"blocked\",\"key\":\"" + "x".repeat(2 << 20) + "\",\"value\":true}",
                "Not applied");
        try (MeteringService service = start("1")) {
            for (Map.Entry<String, String> bad : errors.entrySet()) {
                service.metering.execute(all -> all.blocked().clear()).get();
                Path lines = file(blocked(5_000) + "\n" + bad.getKey() + "\n" + blocked(6_000), ISO_8859_1);

                assertThat(service.run(MISUSED, "map", "import", "metering", lines)
                                .err())
                        .startsWith("Stopped at line 5002: " + bad.getValue())
                        .contains("5000 lines were stored before it");

                assertThat(service.metering.read().get().blocked()).hasSize(5_000);
            }
        }
    }

    @Test
    void importSplitsABatchWhoseBytesExceedOneUpdate() throws Exception {
        record Samples(Map<Integer, List<Double>> series) {}
        // Each number takes two characters, and eight bytes.
        String lines = IntStream.range(0, 40)
                .mapToObj(key -> "{\"key\":" + key + ",\"value\":[" + "0,".repeat(2_000) + "0]}\n")
                .collect(Collectors.joining());
        Replicated<Samples> samples = Replicated.of(1, "samples", Samples.class);
        try (MeteringService service = start(Map.of("zab.payload-max", "300KB"), samples)) {
            service.run(DONE, "map", "import", "samples.series", file(lines, UTF_8));

            assertThat(samples.read().get().series()).hasSize(40);
        }
    }

    @Test
    void nameOfBothARecordAndAMapIsRefusedUnlessTheRecordIsGiven() throws Exception {
        try (MeteringService service =
                start(Map.of(), Replicated.of(1, "a", Names.class), Replicated.of(2, "a.b", Names.class))) {
            service.run(DONE, "map", "put", "a.b", "short", "true");
            service.run(DONE, "map", "put", "a.b.b", "long", "true");

            assertThat(service.run(MISUSED, "map", "export", "a.b").err()).contains("--record a or --record a.b");
            assertThat(service.run(DONE, "map", "export", "a.b", "--record", "a")
                            .out())
                    .contains("short");
            assertThat(service.run(DONE, "map", "export", "a.b", "--record", "a.b")
                            .out())
                    .contains("long");
            assertThat(service.run(FAILED, "map", "export", "b").err()).contains("a.b.b");
        }
    }

    @Test
    void exportFailsAtAValueThatTheReleaseCannotShow() throws Exception {
        try (MeteringService service = start(Map.of(), Replicated.of(1, "drawing", Drawing.class))) {
            service.run(DONE, "map", "put", "drawing.shapes", "a", "{\"Dot\":{}}");
            service.run(DONE, "map", "put", "drawing.shapes", "b", "{\"Line\":{}}");
        }
        try (MeteringService service = start(Map.of(), Replicated.of(1, "drawing", Later.Drawing.class))) {
            assertThat(service.run(FAILED, "map", "export", "drawing").err())
                    .startsWith("The export is incomplete. This release cannot show the value of \"b\" in shapes");
            assertThat(service.send(MeteringService.OWNER, "GET /records/drawing/shapes", "")
                            .objects("entries"))
                    .map(entry -> entry.get("key") + " " + entry.containsKey("error"))
                    .containsExactly("a false", "b true");

            service.run(DONE, "map", "delete", "drawing.shapes", "b");
            assertThat(service.run(DONE, "map", "export", "drawing").out()).hasLineCount(1);
        }
    }
}
