package io.zab.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.cli.MeteringService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands and its script against a service. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the page shows Unix commands")
class EntriesPageTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)\n((?:(?!\\$ |```).*\n)*)");
    private static final String SEED = """
            {"map":"tenants","key":"t777","value":{"name":"Acme","quota":500,"price":"10.50","plan":"PAID"}}
            {"map":"ledger","key":{"tenant":"t777","at":"2027-01-10T02:00:00Z"},"value":3}
            {"map":"blocked","key":"t777","value":true}
            """;

    @TempDir
    Path directory;

    private Installation zab;
    private MeteringService service;

    private String run(int status, String script) throws Exception {
        String function = "zab() { command zab \"$@\" --server $ZAB_URL --timeout 50000; }\n";
        Map<String, String> variables =
                Map.of("ZAB_URL", service.url().toString(), "ZAB_API_TOKEN", MeteringService.OWNER);
        return zab.start(variables, List.of("bash", "-c", function + script))
                .expect(status)
                .replaceAll("NOTE: Picked up .*\n", "");
    }

    private static String page(String name) throws Exception {
        return Files.readString(Path.of("../docs/operate", name));
    }

    private static String block(String page, String start) {
        int from = page.indexOf(start);
        return page.substring(page.indexOf('\n', from) + 1, page.indexOf("```", from + start.length()));
    }

    @Test
    void commandsAndScriptDoWhatThePagesSay() throws Exception {
        Installation.require("python3");
        String page = page("entries.md");
        try (Installation installed = new Installation(directory);
                MeteringService started = new MeteringService(directory.resolve("service"))) {
            zab = installed;
            service = started;
            Files.writeString(directory.resolve("seed.jsonl"), SEED);
            run(0, "zab map import metering seed.jsonl && zab backup --out monday.backup");

            List<MatchResult> commands = COMMAND.matcher(page).results().toList();
            assertThat(commands).isNotEmpty();
            for (MatchResult command : commands) {
                String expected = Pattern.quote(command.group(2).replaceAll(" +", " "));
                assertThat(run(0, command.group(1)).replaceAll("[ \t]+", " "))
                        .as(command.group(1))
                        .matches("(?s)" + expected.replace("...", "\\E.*\\Q"));
            }

            Files.writeString(directory.resolve("raise.py"), block(page, "```python"));
            run(0, "python3 raise.py & other=$!; python3 raise.py && wait $other");
            assertThat(run(0, "zab map get metering.tenants t777")).contains("\"quota\":700,");
            run(1, "zab map get metering.blocked t777");

            run(0, "zab map put metering.blocked ada@example.com true && zab backup --out clean.backup");
            run(1, "grep -lF ada@example.com clean.backup");
            String erase = page("recover.md").split("## Erase deleted data", 2)[1];
            assertThat(run(0, block(erase, "```sh"))).contains("\"key\":\"ada@example.com\"");
        }
    }
}
