package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.http.internal.http.RawClient;
import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SettingSourcesTest {
    private static final Terminal TERMINAL = new Terminal(System.out, System.err);

    @TempDir
    Path directory;

    private static Values read(Map<String, String> environment, String... arguments) {
        NodeCommand command = CommandLine.populateCommand(new NodeCommand(TERMINAL), arguments);
        return command.sources.read(command, Launcher.NODE, environment, Map.of());
    }

    private String file(String name, String... lines) throws IOException {
        return Files.writeString(
                        directory.resolve(name), String.join("\r\n", lines).replace('\\', '/'))
                .toString();
    }

    @Test
    void everyFlagOfTheTableBelongsToItsCommands() {
        Map.of(Launcher.NODE, new NodeCommand(TERMINAL), Launcher.ZOOKEEPER, new ZookeeperServeCommand(TERMINAL))
                .forEach((launcher, command) -> {
                    var options = new CommandLine(command).getCommandSpec().optionsMap();
                    assertThat(Key.values())
                            .filteredOn(key -> !key.flag().isEmpty())
                            .allMatch(key -> options.containsKey(key.flag())
                                    == key.launchers().contains(launcher));
                });
    }

    @Test
    void variablesAreRefusedUnlessRequested() {
        Map<String, String> environment = Map.of("ZAB_PEERS", "1=a:1", "ZAB_DATA_DIR", "other", "ZAB_TYPO", "1");

        assertThatThrownBy(() -> read(environment, "--standalone"))
                .hasMessageContainingAll("ZAB_DATA_DIR, ZAB_PEERS, ZAB_TYPO", "--env", "unset");
        assertThatThrownBy(() -> read(environment, "--env")).hasMessageContaining("ZAB_TYPO is not a setting");
    }

    @Test
    void foreignEmptyAndOverriddenVariablesNeedNoRequest() {
        Map<String, String> environment = Map.of(
                "ZAB_SERVICE_HOST", "127.0.0.1",
                "ZAB_PORT", "tcp://127.0.0.1:80",
                "ZAB_JAVA_OPTS", "-Xmx1g",
                "ZAB_API_TOKEN", "secret",
                "ZAB_PEERS", "",
                "ZAB_DATA_DIR", "other");

        assertThat(read(environment, "--standalone", "--data=own").text(Key.DATA_DIR))
                .contains("own");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http.tokens=secret            | Did you mean zab.http.tokens?
            --http-tokens secret          | Did you mean zab.http.tokens?
            export ZAB_HTTP_TOKENS=secret | export is not a setting
            2=b:7400                      | backslash
            zab.cluster=b                 | zab.cluster more than once
            """)
    void lineOfTheFileThatWouldHaveNoEffectIsRefused(String line, String message) throws IOException {
        String settings = file("zab.properties", "zab.cluster=a", line);

        assertThatThrownBy(() -> read(Map.of(), "--config", settings))
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    @Test
    @Tag("integration")
    void systemPropertyIsRefused() throws Exception {
        ChildJvm server = new ChildJvm(
                List.of("-Dzab.http.tokens=tokens"),
                System.getProperty("java.class.path"),
                Main.class.getName(),
                List.of("start"),
                directory.resolve("log"),
                false);

        assertThat(server.awaitExit()).isEqualTo(2);
        assertThat(server.logTail()).contains("-Dzab.http.tokens");
    }

    @Test
    void codePageIsRefusedInAValueButNotInAComment() throws IOException {
        Path file = directory.resolve("zab.properties");
        String word = "\u0434\u0430\u043D\u043D\u044B\u0435";
        Charset codePage = Charset.forName("windows-1251");

        Files.writeString(file, "# " + word + "\nzab.cluster=orders # " + word, codePage);
        assertThat(read(Map.of(), "--config", file.toString()).text(Key.CLUSTER))
                .contains("orders");

        Files.writeString(file, "zab.data-dir=" + word, codePage);
        assertThatThrownBy(() -> read(Map.of(), "--config", file.toString()))
                .hasMessageContainingAll("zab.data-dir", "UTF-8");
    }

    @Test
    void flagsOverrideTheEnvironmentWhichOverridesTheFile() throws IOException {
        Values values = read(
                Map.of(
                        "ZAB_ID",
                        "2",
                        "ZAB_PRIORITY",
                        "2",
                        "ZAB_TLS_ENABLED",
                        "false",
                        "ZAB_PORT",
                        "tcp://127.0.0.1:80",
                        "ZAB_HTTP_SERVICE_PORT",
                        "80"),
                "--config",
                file("zab.properties", "\uFEFFzab.cluster=orders", "zab.id=1", "zab.priority=1"),
                "--id=3",
                "--shared-key=key");

        assertThat(values.text(Key.CLUSTER)).contains("orders");
        assertThat(values.integer(Key.PRIORITY)).contains(2);
        assertThat(values.integer(Key.ID)).contains(3);
        assertThat(values.flag(Key.TLS_ENABLED, false)).isTrue();
        assertThat(values.replaceOptions("id(...), cluster(...)")).isEqualTo("--id, zab.cluster");
    }

    @Test
    void peersFlagSetsThePeerList() {
        assertThat(read(Map.of(), "--id=1", "--peers=1=a:1").text(Key.PEERS)).contains("1=a:1");
    }

    @Test
    void emptyVariableDoesNotTurnOffAuthentication() {
        assertThatThrownBy(() -> read(Map.of("ZAB_HTTP_TOKENS", ""), "--env"))
                .hasMessageContaining("zab.http.tokens is empty");
    }

    @Test
    void startWithoutSettingsNeverRunsStandalone() throws Exception {
        assertThat(CommandRun.expect(2, "start").err())
                .contains(
                        "zab.peers is missing",
                        "zab.data-dir is missing",
                        "zab.http.address is missing",
                        "zab.tls.shared-key is missing");
    }

    @Test
    @Tag("integration")
    void limitsReachBothKindsOfNodeAndAreNamedAsTheyWereSet() throws Exception {
        String settings = file("zab.properties", "zab.memory-budget=1MB", "zab.http.address=0");
        String zooCfg = file("zoo.cfg", "dataDir=" + directory, "clientPort=0", "clientPortAddress=127.0.0.1");

        assertThat(CommandRun.expect(2, "node", "--standalone", "--data", directory.resolve("n"), "--config", settings)
                        .err())
                .contains("zab.memory-budget is 1048576");
        assertThat(CommandRun.expect(2, "zookeeper", "serve", zooCfg, "--config", settings)
                        .err())
                .contains("zab.memory-budget is 1048576");
        assertThat(CommandRun.expect(2, "zookeeper", "serve", zooCfg, "--follower-timeout=10ms")
                        .err())
                .contains("--follower-timeout is 10 ms");
        assertThat(CommandRun.expect(2, "zookeeper", "serve", zooCfg, "--tree-max=0")
                        .err())
                .contains("--tree-max is 0");
        assertThat(CommandRun.expect(2, "zookeeper", "serve", zooCfg, "--client-memory-max=1MB")
                        .err())
                .containsOnlyOnce("client-memory-max")
                .contains("1048576 bytes", "16 MiB");
        assertThat(CommandRun.expect(2, "zookeeper", "serve", zooCfg, "--config", file("id", "zab.id=2"))
                        .err())
                .contains("zab.id works only in", "zoo.cfg");
    }

    @Test
    @Tag("integration")
    void nodeFromAFileServesWrites() throws Exception {
        CommandRun node = new CommandRun(
                "start",
                "--config",
                file(
                        "zab.properties",
                        "zab.standalone=true",
                        "zab.data-dir='" + directory.resolve("n") + "'",
                        "zab.http.address=0 # any port"));
        try {
            Pattern listening = Pattern.compile("cluster default is listening at (\\S+)\n");
            RawClient.await(
                    "the node's address",
                    () -> node.hasEnded() || listening.matcher(node.out()).find());
            Matcher address = listening.matcher(node.out());
            assertThat(address.find()).as(node.err()).isTrue();
            CommandRun.expect(0, "put", "a", "1", "--timeout=60000", "--server", address.group(1));
            assertThat(directory.resolve("n/identity")).exists();
        } finally {
            node.stop();
        }
    }

    @Test
    void emptyVariableDoesNotEraseASettingOfTheFile() throws IOException {
        Values values = read(
                Map.of("ZAB_JOIN_ONLY", "", "ZAB_DATA_DIR", ""),
                "--config",
                file("zab.properties", "zab.join-only=true", "zab.data-dir=volume"));

        assertThat(values.flag(Key.JOIN_ONLY, false)).isTrue();
        assertThat(values.text(Key.DATA_DIR)).contains("volume");
    }

    @Test
    void lostDirectorySettingDoesNotSelectTheDefaultDirectory() throws Exception {
        assertThatThrownBy(() -> read(Map.of("ZAB_DATA_DIR", ""), "--env", "--standalone"))
                .hasMessageContaining("zab.data-dir is empty");
        String settings = file("zab.properties", "zab.standalone=true", "zab.http.address=0");
        assertThat(CommandRun.expect(2, "start", "--config", settings).err()).contains("zab.data-dir is missing");
    }

    @Test
    void helpOfNodeSaysHowToUseTheEnvironment() throws Exception {
        assertThat(CommandRun.expect(0, "node", "--help").out()).containsIgnoringWhitespaces("run start, or add --env");
    }

    @Test
    void numberNeedsAUnitUnlessItsFlagTakesMilliseconds() {
        Values values = read(Map.of(), "--lease=3000", "--bootstrap-wait=10", "--backup-interval=3600");

        assertThat(values.duration(Key.LEASE)).contains(Duration.ofSeconds(3));
        assertThat(values.duration(Key.BOOTSTRAP_WAIT)).contains(Duration.ofMillis(10));
        values.requireValid();
        assertThat(values.duration(Key.BACKUP_INTERVAL)).isEmpty();
        assertThatThrownBy(values::requireValid).hasMessageContaining("\"3600\". Add a unit");
    }
}
