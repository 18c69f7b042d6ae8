package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.json.JsonReader;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.server.ChildJvm;
import io.zab.server.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code lock} command with real child processes. */
@Tag("long")
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class LockCommandTest {
    /** Ignores SIGTERM, starts a grandchild that does too, and writes that one's process id to the file $0. */
    private static final String STUBBORN = "trap '' TERM; sleep 170 & echo $! > \"$0\"; wait";

    private static final String OBEDIENT = "echo $$ > \"$0\"; exec sleep 170";

    private final List<ProcessHandle> started = new ArrayList<>();
    private ServedCluster cluster;
    private Path file;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new ServedCluster(3);
        file = directory.resolve("output");
    }

    @AfterEach
    void stop() {
        started.forEach(ProcessHandle::destroyForcibly);
        cluster.close();
    }

    @Test
    void passesArgumentsTokenAndExitStatusOnAndReleases() throws Exception {
        List<String> arguments = List.of("a b", "$HOME;*", "--json", "--", "@file", "", "\"q\"", "${sys:user.dir}");
        List<String> line = lock(600_000, "printf '%s\\n' \"$ZAB_LOCK_TOKEN\" \"$@\" > \"$0\"; exit 42");
        line.addAll(arguments);

        CommandRun run = new CommandRun(line.toArray(String[]::new));

        assertThat(run.status()).as(run::err).isEqualTo(42);
        List<String> written = Files.readAllLines(file);
        assertThat(written.get(0))
                .isEqualTo("" + JsonReader.parseObject(run.out()).get("token"));
        assertThat(written.subList(1, written.size())).isEqualTo(arguments);
        assertThat(cluster.send(2, "POST /locks/job").status()).isEqualTo(200);
    }

    @Test
    void missingProgramIsReportedAndReleasesTheLock() throws Exception {
        List<String> line = lock(600_000, "");
        line.set(line.indexOf("sh"), file.toString());

        CommandRun run = new CommandRun(line.toArray(String[]::new));

        assertThat(run.status()).isOne();
        assertThat(run.err()).contains("Cannot run program");
        assertThat(cluster.send(2, "POST /locks/job").status()).isEqualTo(200);
    }

    @Test
    void commandAndItsChildrenAreDeadBeforeTheNextClientGetsALostLock() throws Exception {
        CommandRun run = new CommandRun(lock(4_000, STUBBORN).toArray(String[]::new));
        ProcessHandle grandchild = awaitCommand();

        cluster.nodes().stop(1);

        assertThat(cluster.send(2, "POST /locks/job").status()).isEqualTo(200);
        assertThat(isRunning(grandchild)).isFalse();
        assertThat(run.status()).isOne();
        assertThat(run.err()).contains("Lost the lock job");
        assertThat(JsonReader.parseObject(run.out())).containsEntry("lost", true);
    }

    @Test
    void terminatedClientStopsItsCommandAndReleases() throws Exception {
        Process client = clientProcess(600_000);
        ProcessHandle command = awaitCommand();

        client.destroy();

        assertThat(cluster.send(2, "POST /locks/job").status()).isEqualTo(200);
        assertThat(isRunning(command)).isFalse();
        assertThat(client.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void killedClientLosesTheLock() throws Exception {
        Process client = clientProcess(3_000);
        awaitCommand();

        client.destroyForcibly();

        assertThat(cluster.send(2, "POST /locks/job").status()).isEqualTo(200);
    }

    private List<String> lock(int ttl, String script) {
        return new ArrayList<>(List.of(
                "lock",
                "job",
                "--json",
                "--ttl",
                "" + ttl,
                "--server",
                "" + cluster.url(1),
                "--timeout",
                "50000",
                "--",
                "sh",
                "-c",
                script,
                file.toString()));
    }

    private Process clientProcess(int ttl) throws IOException {
        Process client = ChildJvm.builder(List.of("-XX:TieredStopAtLevel=1"), Main.class, lock(ttl, OBEDIENT))
                .redirectErrorStream(true)
                .redirectOutput(file.resolveSibling("client.log").toFile())
                .start();
        started.add(client.toHandle());
        return client;
    }

    private ProcessHandle awaitCommand() throws IOException {
        cluster.nodes()
                .await(
                        "the command runs",
                        ServedCluster.DEADLINE,
                        () -> Files.exists(file) && Files.readString(file).endsWith("\n"));
        ProcessHandle command =
                ProcessHandle.of(Long.parseLong(Files.readString(file).trim())).orElseThrow();
        started.add(command);
        return command;
    }

    /** A zombie counts as alive, but has no executable. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }
}
