package io.zab.examples.tools;

import io.zab.examples.tools.demo.Demo;
import io.zab.examples.tools.demo.DemoFailed;
import io.zab.examples.tools.demo.DemoResult;
import io.zab.examples.tools.demo.HistoryDemo;
import io.zab.examples.tools.demo.HistorySummary;
import io.zab.examples.tools.demo.WebDemo;
import io.zab.examples.tools.machine.Folders;
import io.zab.http.internal.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.StopRequest;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code demo} command. */
@CommandLine.Command(
        name = "demo",
        description =
                "Start a local cluster of node processes, write through every node and kill the leader repeatedly."
                        + " A lock and work items move at each kill. Exits with 0 only if no acknowledged write or"
                        + " queue message was lost, no write was applied twice, nothing had two owners at once and"
                        + " all nodes have the same state.")
final class DemoCommand extends Command {
    private static final Duration WEB_CLEAN_UP = Duration.ofSeconds(30);

    @CommandLine.Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes, 3 to 9. Default: ${DEFAULT-VALUE}")
    private int nodes;

    @CommandLine.Option(
            names = "--kills",
            paramLabel = "N",
            description = "Number of times to kill the leader. Default: 3; 0 with --rolling-restarts or --pauses")
    private @Nullable Integer kills;

    @CommandLine.Option(
            names = "--rolling-restarts",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of graceful restarts, alternating between the leader and a follower."
                    + " The demo fails if any request fails. Default: ${DEFAULT-VALUE}")
    private int restarts;

    @CommandLine.Option(
            names = "--pauses",
            paramLabel = "N",
            defaultValue = "0",
            description = "Run the linearizability demo instead: pause the leader N times for 5 s (kill -STOP) while"
                    + " clients read, write, compare-and-set and delete a few keys, then check the recorded history."
                    + " With --kills, the leader is also killed after each pause. Ignores --seconds.")
    private int pauses;

    @CommandLine.Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Minimum seconds to write; the kills may take longer. Default: 15; no limit with --web")
    private @Nullable Integer duration;

    @CommandLine.Option(
            names = "--web",
            description = "Run the interactive demo instead: keep a cluster under light load until Ctrl-C, and serve a"
                    + " live page on 127.0.0.1 with buttons to kill, pause and restart a node.")
    private boolean web;

    @CommandLine.Option(
            names = "--port",
            paramLabel = "PORT",
            description = "With --web, the port of the page. Default: any free port")
    private @Nullable Integer port;

    @CommandLine.Option(names = "--tls", description = "Secure the links between the nodes with a new shared key.")
    private boolean tls;

    DemoCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        if (nodes < 3 || nodes > 9) {
            throw misused("--nodes is " + nodes + "; it must be from 3 to 9, so that a quorum survives the leader");
        }
        if (web) {
            return runWeb();
        }
        if (port != null) {
            throw misused("--port is the port of the live page; add --web");
        }
        int seconds = duration == null ? 15 : duration;
        int leaderKills = kills != null ? kills : restarts > 0 || pauses > 0 ? 0 : 3;
        if (leaderKills < 0
                || leaderKills > 1_000
                || restarts < 0
                || restarts > 1_000
                || seconds < 1
                || seconds > 86_400) {
            throw misused(
                    "--kills and --rolling-restarts must be from 0 to 1000 and --seconds from 1 to 86400, but were "
                            + leaderKills + ", " + restarts + " and " + seconds);
        }
        if (pauses < 0 || pauses > 1_000) {
            throw misused("--pauses is " + pauses + "; it must be from 0 to 1000");
        }
        if (pauses > 0 && restarts > 0) {
            throw misused("--pauses and --rolling-restarts cannot be combined; use one of them");
        }
        Path directory = Files.createTempDirectory("zab-demo-");
        try {
            if (pauses > 0) {
                HistorySummary summary = HistoryDemo.run(
                        terminal.out(), directory, new HistoryDemo.Plan(nodes, pauses, leaderKills), tls);
                return end(directory, summary.text(), summary.json(), summary.good());
            }
            DemoResult result = Demo.execute(terminal.out(), directory, nodes, seconds, leaderKills, restarts, tls);
            return end(directory, result.text(), result.json(), result.good());
        } catch (DemoFailed | IOException e) {
            String why = e instanceof DemoFailed ? e.getMessage() : e.toString();
            throw new CommandFailed(ExitStatus.FAILED, why + System.lineSeparator() + kept(directory));
        }
    }

    private int runWeb() throws IOException, InterruptedException {
        if (kills != null || restarts != 0 || pauses != 0) {
            throw misused(
                    "--web cannot be combined with --kills, --rolling-restarts or --pauses; use the page's buttons");
        }
        int pagePort = port == null ? 0 : (int) inRange("--port", port, 0, 65_535);
        Duration limit = Duration.ofNanos(Long.MAX_VALUE);
        if (duration != null) {
            limit = Duration.ofSeconds(inRange("--seconds", duration, 1, 86_400));
        }
        try (StopRequest stop = new StopRequest(WEB_CLEAN_UP)) {
            Path directory = Files.createTempDirectory("zab-demo-");
            try {
                showWeb(new WebDemo(directory, nodes, pagePort, tls), stop, limit);
            } catch (DemoFailed e) {
                // Ctrl-C also stops the nodes, which may be noticed first.
                if (!stop.await(Duration.ofMillis(500))) {
                    throw new CommandFailed(ExitStatus.FAILED, String.valueOf(e.getMessage()));
                }
            } finally {
                Folders.delete(directory);
            }
        }
        return ExitStatus.DONE;
    }

    private void showWeb(WebDemo demo, StopRequest stop, Duration limit) throws IOException, InterruptedException {
        try {
            terminal.out()
                    .println(
                            json
                                    ? Json.write(Json.object("url", demo.url().toString(), "nodes", nodes))
                                    : "Open " + demo.url() + " in a browser. Ctrl-C stops the demo and its " + nodes
                                            + " nodes.");
            terminal.out().flush();
            demo.start(stop::isRequested);
            stop.await(limit);
        } finally {
            demo.close();
        }
    }

    private int end(Path directory, String text, String jsonText, boolean good) throws IOException {
        terminal.out().println(text);
        if (good) {
            Folders.delete(directory);
        } else {
            terminal.err().println(kept(directory));
        }
        if (json) {
            terminal.out().println(jsonText);
        }
        return good ? ExitStatus.DONE : ExitStatus.FAILED;
    }

    private static String kept(Path directory) {
        return "Data and logs of the nodes are kept in " + directory;
    }
}
