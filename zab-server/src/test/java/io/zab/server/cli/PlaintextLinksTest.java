package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import io.zab.server.program.ExitStatus;
import io.zab.testkit.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a server whose peers come from a flag or a zoo.cfg may run without a key. */
@Tag("integration")
@Timeout(120)
class PlaintextLinksTest {
    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.ports(2);
    private final List<CommandRun> runs = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (CommandRun run : runs) {
            run.stop();
        }
    }

    /** Returns the command once it listens or has ended. */
    private CommandRun run(String options, Object... arguments) {
        List<String> words = new ArrayList<>();
        for (Object argument : arguments) {
            words.add(argument.toString());
        }
        words.addAll(List.of(("--http " + ports.get(1) + " " + options).split(" ")));
        CommandRun run = new CommandRun(words.toArray(String[]::new));
        runs.add(run);
        RawClient.await("the start", () -> run.hasEnded() || run.out().contains("http://"));
        return run;
    }

    private CommandRun node(String command, String host, String options) {
        String peers = "1=" + host + ":" + ports.get(0);
        return run("--id 1 " + options, command, "--peers", peers, "--data", directory.resolve("zab"));
    }

    private CommandRun zookeeper(String host, String line, String options) throws Exception {
        Files.writeString(directory.resolve("myid"), "1");
        Path zooCfg = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.toString().replace('\\', '/'),
                        "clientPort=0",
                        "clientPortAddress=127.0.0.1",
                        "standaloneEnabled=false",
                        "server.1=" + host + ":" + ports.get(0) + ":3888",
                        line));
        return run(options, "zookeeper", "serve", zooCfg);
    }

    private void assertRefused(CommandRun run, String... message) throws Exception {
        assertThat(run.hasEnded()).isTrue();
        assertThat(run.status()).isEqualTo(ExitStatus.MISUSED);
        assertThat(run.err()).contains(message);
        assertThat(directory.resolve("zab")).doesNotExist();
    }

    private static void assertRuns(CommandRun run) {
        assertThat(run.hasEnded()).as(run.err()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"node, 0.0.0.0, ''", "start, 0.0.0.0, ''", "node, 127.0.0.1, --bind 0.0.0.0"})
    void nodeBeyondLoopbackIsRefusedWithoutAKey(String command, String host, String options) throws Exception {
        assertRefused(node(command, host, options), "0.0.0.0", "shared-key is missing", "ZAB_TLS_ENABLED=false");
    }

    @Test
    void observerOfVotersBeyondLoopbackIsRefusedWithoutAKey() throws Exception {
        String peers = "1=127.0.0.1:" + ports.get(0) + ",2=0.0.0.0:" + ports.get(1);

        assertRefused(run("--observer", "node", "--peers", peers), "0.0.0.0", "--shared-key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void nodeOnLoopbackNeedsNoKey(String host) {
        assertRuns(node("node", host, ""));
    }

    @Test
    void nodeBeyondLoopbackRunsWithTlsTurnedOff() throws Exception {
        Path settings = Files.writeString(directory.resolve("zab.properties"), "zab.tls.enabled=false");

        assertRuns(node("node", "0.0.0.0", "--config " + settings));
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, '', ''",
        "0.0.0.0, portUnification=true, ''",
        "127.0.0.1, quorumListenOnAllIPs=true, ''",
        "127.0.0.1, '', --bind 0.0.0.0",
        "127.0.0.1, server.2=0.0.0.0:2888:3888:observer, ''"
    })
    void zookeeperBeyondLoopbackIsRefusedWithoutAChoice(String host, String line, String options) throws Exception {
        assertRefused(zookeeper(host, line, options), "0.0.0.0", "--shared-key", "sslQuorum=false");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, ''", "0.0.0.0, sslQuorum=false", "0.0.0.0, standaloneEnabled=true"})
    void zookeeperRunsOnLoopbackOrStandaloneOrWithTlsTurnedOff(String host, String line) throws Exception {
        assertRuns(zookeeper(host, line, ""));
    }
}
