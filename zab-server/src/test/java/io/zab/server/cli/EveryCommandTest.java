package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.http.internal.json.JsonReader;
import io.zab.http.internal.recipes.ConsoleData;
import io.zab.recipes.Hold;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.Schedule;
import io.zab.server.cli.OperatedCluster.Kind;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Runs each command against each kind of cluster. A command that does not apply must be refused, and none may do harm. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(OS.WINDOWS)
class EveryCommandTest {
    @TempDir
    Path directory;

    private final List<String> lines = new ArrayList<>();
    private Kind kind;
    private OperatedCluster cluster;

    @ParameterizedTest
    @EnumSource
    void noCommandHarmsTheCluster(Kind tested) throws Exception {
        kind = tested;
        try (OperatedCluster original = open("original")) {
            cluster = original;
            run(0, "keygen --out ../key");
            run(0, "completion");
            cluster.start();
            cluster.fill();

            useStore();
            useMaps();
            useConfiguration();
            limitMemory();
            useQueue();
            useDeadLetters();
            useLocks();
            useWorkGroup();
            useJobs();
            compareAndRepair();
            administer();
            useDirectoryOfRunningNode();
            cluster.check();

            cluster.close();
            useDirectoriesOfStoppedNodes();
            cluster.start();
            cluster.check();
        }
        restore("backup");
        restore("salvage1");

        assertThat(commands().filter(name -> lines.stream().noneMatch(line -> (line + " ").startsWith(name + " "))))
                .as("commands to add to this test")
                .isEmpty();
    }

    private static Stream<String> commands() {
        ServerCommands commands = new ServerCommands();
        CommandLine root = new CommandLine(CommandLine.Model.CommandSpec.create());
        commands.sections().stream()
                .flatMap(section -> section.commands().stream())
                .forEach(name -> root.addSubcommand(commands.create(name, new Terminal(System.out, System.err))));
        return leaves("", root);
    }

    private static Stream<String> leaves(String name, CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(name.strip())
                : command.getSubcommands().values().stream()
                        .flatMap(sub -> leaves(name + " " + sub.getCommandName(), sub));
    }

    private void useStore() throws Exception {
        ask(true, "status");
        ask(kind.hasStore(), "put key value");
        ask(kind.hasStore(), "get key");
        ask(kind.hasStore(), "delete key");
    }

    /** None of these clusters has a record. */
    private void useMaps() throws Exception {
        assertThat(ask(true, "map list").out()).isEmpty();
        for (String line : List.of(
                "get a.b key",
                "put a.b key 1",
                "delete a.b key",
                "export a",
                "import a",
                "history a.b key --from missing")) {
            ask(false, "map " + line);
        }
    }

    private void useConfiguration() throws Exception {
        String revision = recipe("config put rate 1");
        recipe("config put rate 2");
        recipe("config rollback rate " + revision);
        assertThat(recipe("config get rate")).isEqualTo("1");
        recipe("config history rate");
        recipe("config list");
        recipe("config watch --count 1");
        recipe("config delete rate");
    }

    private void limitMemory() throws Exception {
        recipe("budget 32MB");
        recipe("quota shop 1MB");
        recipe("budget");
        recipe("quota shop none");
        recipe("budget default");
    }

    private void useQueue() throws Exception {
        recipe("queue offer mail hello");
        String receipt = recipe("queue take mail --no-ack");
        recipe("queue extend mail " + receipt + " --lease 60000");
        recipe("queue consumers mail");
        recipe("queue nack mail " + receipt + " --delay 600000");
        recipe("queue retry mail " + recipe("queue retries mail"));
        recipe("queue ack mail " + recipe("queue take mail --no-ack --wait 30000"));
        recipe("queue stats mail");
        recipe("queue list");
        String waiting = recipe("queue offer backlog hello");
        recipe("queue peek backlog");
        recipe("queue show backlog " + waiting);
        recipe("queue purge backlog --yes");
        recipe("config put purged 1");
        recipe("config rejections purged");
        recipe("purge settings purged --yes");
        recipe("usage");
        recipe("instances");
    }

    private void useDeadLetters() throws Exception {
        if (hasApplication()) {
            ConsoleData.bury(
                    cluster.application().coordination(), "failed", Codec.strings(), List.of("a", "b", "c"), "first");
        }
        for (String action : List.of("discard", "redrive")) {
            ask(hasApplication(), "queue " + action + " failed " + recipe("queue dead failed"));
        }
        recipe("queue redrive-all failed --yes");
        recipe("queue discard-all kept --yes");
    }

    private void useLocks() throws Exception {
        run(kind == Kind.ZOOKEEPER ? 1 : 0, "lock script --ttl 30000" + servers() + " -- true");
        Hold hold = hasApplication() ? cluster.application().lock("stuck").acquireBlocking() : null;
        recipe("holds all");
        ask(hasApplication(), "holds release stuck " + recipe("holds list stuck") + " --yes");
        if (hold != null) {
            hold.lost().get();
        }
    }

    private void useWorkGroup() throws Exception {
        recipe("work put shards one");
        if (kind == Kind.ZOOKEEPER) {
            recipe("work join shards");
        } else {
            lines.add("work join");
            cluster.shell
                    .start("work join shards --ttl 30000" + servers(), "start")
                    .stop();
        }
        recipe("work list shards");
        recipe("work remove shards one");
    }

    private void useJobs() throws Exception {
        CompletableFuture<Long> token = new CompletableFuture<>();
        try (JobRunner runner = hasApplication() ? startJobThatHangsOnce(token) : null) {
            long running = runner == null ? 1 : token.get();
            recipe("job list");
            ask(hasApplication(), "job release report " + running + " --yes");
            for (String action : List.of("status", "pause", "resume", "trigger")) {
                ask(hasApplication(), "job " + action + " report");
            }
        }
        ask(hasApplication(), "job remove report --yes");
    }

    private JobRunner startJobThatHangsOnce(CompletableFuture<Long> token) {
        return cluster.application()
                .job("report", Schedule.fixedDelay(Duration.ofHours(1)))
                .run(run -> {
                    if (token.complete(run.token())) {
                        run.hold().lost().get();
                    }
                });
    }

    private void compareAndRepair() throws Exception {
        ask(true, "finish-upgrade");
        ask(true, "compare");
        ask(true, "snapshot");
        if (kind == Kind.STANDALONE) {
            run(2, "repair --node 1 --from=1" + servers());
            return;
        }
        String repair = "repair --node 3 --from=1";
        lines.add(repair);
        // A node that is writing a snapshot asks for a retry.
        if (cluster.shell.runOnce(repair + servers()).status() != 0) {
            ask(true, repair);
        }
    }

    private void administer() throws Exception {
        ask(true, "members");
        if (kind == Kind.STANDALONE) {
            ask(false, "members --remove 1");
        } else {
            ask(true, "members --remove 2");
            ask(true, "members --add 2");
        }
        int leader = ((Number) cluster.shell
                        .json("status --server " + cluster.servers())
                        .get("leader"))
                .intValue();
        if (kind.applications.contains(leader)) {
            assertThat(ask(false, "transfer").err()).contains("transferLeadership");
        } else {
            ask(kind != Kind.STANDALONE, "transfer");
        }

        CommandRun backup = ask(!kind.hasOwnState(), "backup --out ../backup");
        if (kind.hasOwnState()) {
            assertThat(backup.err()).contains("incomplete");
            cluster.application()
                    .node()
                    .admin()
                    .backup(directory.resolve("backup"), OperatedCluster.WAIT)
                    .get();
        }
    }

    private void useDirectoryOfRunningNode() throws Exception {
        String data = " --data " + cluster.data(1);
        run(4, "verify" + data);
        run(4, "salvage --out refused" + data);
        run(4, "node --standalone --name main --http 8089" + data);
        run(4, "start --standalone --name main --http 8089" + data);
        run(
                4,
                "zookeeper serve --name main "
                        + Files.writeString(
                                directory.resolve("zoo.cfg"),
                                "clientPortAddress=127.0.0.1\nclientPort=" + cluster.shell.port(2189) + "\ndataDir="
                                        + directory.resolve("original/1")));
    }

    private void useDirectoriesOfStoppedNodes() throws Exception {
        for (int id = 1; id <= kind.nodes; id++) {
            String data = " --data " + cluster.data(id);
            boolean incomplete = id == OperatedCluster.OBSERVER && (kind.hasOwnState() || kind.hasStore());
            assertThat(run(0, "verify" + data).out().contains("INCOMPLETE")).isEqualTo(incomplete);
            var found = JsonReader.parseObject(run(0, "verify --json" + data).out());
            assertThat(found).containsEntry("incomplete", incomplete);
            if (incomplete || kind.hasOwnState()) {
                assertThat(run(1, "salvage --out ../refused" + data).err())
                        .contains(incomplete ? "incomplete" : "--up-to");
                assertThat(directory.resolve("refused")).doesNotExist();
                run(incomplete ? 4 : 0, "salvage --out ../salvage" + id + data + " --up-to " + found.get("lastZxid"));
            } else {
                run(0, "salvage --out ../salvage" + id + data);
            }
        }
        run(0, "record " + cluster.lastProbe + " --data " + cluster.data(kind.nodes));
        run(1, restoreCommand("backup"));
        run(1, "zookeeper export --out tree --from 1");
        run(kind == Kind.ZOOKEEPER ? 0 : 1, "zookeeper export-back --out back --from 1");
    }

    /** Follows the manual: restores one node, starts the others empty, and adds the voters. */
    private void restore(String file) throws Exception {
        try (OperatedCluster restored = open("from-" + file)) {
            cluster = restored;
            run(0, restoreCommand(file));
            cluster.start();
            if (kind != Kind.STANDALONE) {
                ask(true, "members --add 2,3");
            }
            cluster.check();
        }
    }

    private String restoreCommand(String file) throws Exception {
        Object zxid = JsonReader.parseObject(
                        run(0, "check-backup --json --from ../" + file).out())
                .get("zxid");
        return "restore --name main --id 1 --from ../" + file + " --data " + cluster.data(1) + " --accept-loss-after "
                + zxid;
    }

    private OperatedCluster open(String name) throws IOException {
        return new OperatedCluster(kind, Files.createDirectory(directory.resolve(name)));
    }

    private boolean hasApplication() {
        return !kind.applications.isEmpty();
    }

    /** Returns the first word of the output, or a number that a later command can be tried with if there is none. */
    private String recipe(String line) throws Exception {
        String output = ask(kind != Kind.ZOOKEEPER, line).out();
        return output.isBlank() ? "1" : output.split("\\s", 2)[0];
    }

    private CommandRun ask(boolean succeeds, String line) throws Exception {
        return run(succeeds ? 0 : 1, line + servers());
    }

    private String servers() {
        return " --timeout 60000 --server " + cluster.servers();
    }

    private CommandRun run(int status, String line) throws Exception {
        lines.add(line);
        return cluster.shell.run(status, line);
    }
}
