package io.zab.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.cli.MeteringService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Gets damaged entries back with the commands of docs/operate/bad-release.md, while the service runs. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the page shows Unix commands")
class WrongEntriesPageTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)\n((?:(?!\\$ |```).*\n)*)");

    @TempDir
    Path directory;

    private Installation zab;
    private MeteringService service;

    private String run(String script) throws Exception {
        String function = "zab() { command zab \"$@\" --server $ZAB_URL --timeout 50000; }\n";
        Map<String, String> variables =
                Map.of("ZAB_URL", service.url().toString(), "ZAB_API_TOKEN", MeteringService.OWNER);
        return zab.start(variables, List.of("bash", "-c", function + script))
                .expect(0)
                .replaceAll("NOTE: Picked up .*\n", "");
    }

    private void setQuotas(int from, int to, int quota) throws Exception {
        Files.write(
                directory.resolve("lines.jsonl"),
                IntStream.range(from, to)
                        .mapToObj(id ->
                                "{\"map\":\"tenants\",\"key\":\"t" + id + "\",\"value\":{\"name\":\"Acme\",\"quota\":"
                                        + quota + ",\"price\":\"10.50\",\"plan\":\"PAID\"}}")
                        .toList());
        run("zab map import metering lines.jsonl");
    }

    @Test
    void damagedEntriesComeBackAndGoodChangesStay() throws Exception {
        String section = Files.readString(Path.of("../docs/operate/bad-release.md"))
                .split("## A record has wrong entries", 2)[1]
                .split("\n## ", 2)[0];
        Installation.require("python3");
        Files.writeString(
                directory.resolve("repair.py"),
                section.split("```python\n", 2)[1].split("```", 2)[0]);
        Map<String, ?> settings = Map.of("zab.backup.dir", directory.resolve("backups"), "zab.backup.continuous", true);
        try (Installation installed = new Installation(directory);
                MeteringService started = new MeteringService(directory.resolve("service"), settings)) {
            zab = installed;
            service = started;
            service.awaitCopied();
            setQuotas(0, 1_000, 500);
            Instant good = Instant.now();
            setQuotas(400, 900, 0);
            setQuotas(0, 100, 800);
            service.awaitCopied();

            List<MatchResult> commands = COMMAND.matcher(section).results().toList();
            assertThat(commands).hasSize(5);
            for (MatchResult command : commands) {
                String line =
                        command.group(1).replace("main-7f3a", "*").replace("2027-01-10T02:00:00Z", good.toString());
                String shown = command.group(2)
                        .replaceAll("(?m)^2027.*?node \\d", "...")
                        .replaceAll(" +", " ");
                assertThat(run(line).replaceAll("[ \t]+", " "))
                        .as(line)
                        .matches("(?s)" + Pattern.quote(shown).replace("...", "\\E.*\\Q")
                                + (line.contains("history") ? "The history covers.*" : ""));
            }

            setQuotas(400, 401, 800);
            assertThat(run("! zab map import metering < repair.jsonl 2>&1")).contains("line 1");

            List<String> entries =
                    run("zab map export metering.tenants").lines().toList();
            assertThat(entries)
                    .filteredOn(entry -> entry.contains("\"quota\":500,"))
                    .hasSize(899);
            assertThat(entries)
                    .filteredOn(entry -> entry.contains("\"quota\":800,"))
                    .hasSize(101);
        }
    }
}
