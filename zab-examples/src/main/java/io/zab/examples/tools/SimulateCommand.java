package io.zab.examples.tools;

import io.zab.examples.tools.simulate.LongRun;
import io.zab.server.json.Json;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Lengths;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Shrunk;
import io.zab.testkit.internal.run.Worlds;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code simulate} command. */
@CommandLine.Command(
        name = "simulate",
        description =
                "Simulate clusters in virtual time with injected faults, one run per seed, and check all invariants"
                        + " after every event. Exits with 1 if an invariant is violated, and writes a trace and a"
                        + " shrunk run to a file for each failed seed.")
final class SimulateCommand extends Command {
    /** A year, in minutes. */
    private static final double LONGEST = 525_600;

    @CommandLine.Option(
            names = "--minutes",
            paramLabel = "M",
            description = "Time limit in minutes. Default: 1, or no limit with --seeds")
    private @Nullable Double minutes;

    @CommandLine.Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of seeds to run in parallel. Default: the number of processors")
    private int threads = Runtime.getRuntime().availableProcessors();

    @CommandLine.Option(
            names = "--seed",
            paramLabel = "N",
            description = "First seed; later runs count up from it. Default: derived from the clock")
    private @Nullable Long seed;

    @CommandLine.Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Maximum number of seeds. Default: as many as fit in the time limit")
    private @Nullable Long seeds;

    @CommandLine.Option(
            names = "--peers",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of peers, 1 to 7. Default: chosen by the seed")
    private int peers;

    @CommandLine.Option(
            names = "--steps",
            paramLabel = "N|FROM..TO",
            defaultValue = "" + Plan.STEPS,
            description =
                    "Number of events to run with faults enabled. Given a range, each seed picks a value log-uniformly."
                            + " Default: ${DEFAULT-VALUE}")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String steps;

    @CommandLine.Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "simulate-failures",
            description = "Directory for failure reports. Default: ${DEFAULT-VALUE}")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path dir;

    @CommandLine.Option(
            names = "--replay",
            paramLabel = "WORDS",
            description = "Replay one run from a failure report instead, such as \"seed=17 faults=t3 until=99\".")
    private @Nullable String replay;

    @CommandLine.Option(names = "--trace", description = "With --replay: print every event.")
    private boolean trace;

    @CommandLine.Option(
            names = "--membership",
            description =
                    "Also change the voters, replace observers and mix feature levels. --peers is then the initial"
                            + " number of voters.")
    private boolean membership;

    private Worlds worlds;

    SimulateCommand(Terminal terminal, Worlds worlds) {
        super(terminal);
        this.worlds = worlds;
    }

    @Override
    protected int run() throws Exception {
        if (membership) {
            worlds = Worlds.MEMBERSHIP;
        }
        return replay == null ? runSeeds() : again(plan(replay));
    }

    private int runSeeds() throws InterruptedException {
        if (minutes != null && !(minutes > 0) || threads < 1 || peers < 0 || peers > 7 || seeds != null && seeds < 1) {
            throw misused("--minutes must be above 0, --threads and --seeds at least 1, --peers from 1 to 7");
        }
        long first = seed == null ? System.nanoTime() & 0xFF_FFFF_FFFFL : seed;
        long last = seeds == null ? Long.MAX_VALUE - 1 : first + seeds - 1;
        double atMost = minutes != null ? minutes : seeds != null ? LONGEST : 1;
        terminal.err().println("first seed " + first + ", " + threads + " at a time");
        LongRun run = LongRun.of(
                worlds,
                Plan.of(first).peers(peers),
                lengths(),
                last,
                Duration.ofMillis((long) (atMost * 60_000)),
                threads,
                dir,
                terminal.err());
        terminal.out().println(json ? run.json() : run.text(threads));
        return run.all().failures() == 0 ? ExitStatus.DONE : ExitStatus.FAILED;
    }

    private Lengths lengths() {
        try {
            return Lengths.parse(steps);
        } catch (IllegalArgumentException e) {
            throw misused("--steps must be a number or a range such as 300..8000: " + e.getMessage());
        }
    }

    private Plan plan(String words) {
        try {
            return Plan.parse(words);
        } catch (IllegalArgumentException e) {
            throw misused("--replay: " + e.getMessage());
        }
    }

    private int again(Plan plan) {
        Failure failure = Failure.of(worlds.make(plan, trace ? terminal.out() : null, 1), plan);
        if (failure != null && !trace) {
            terminal.out().print(failure.story(worlds, Shrunk.LINES));
        }
        String broken = failure == null ? null : failure.message() + " at event " + failure.events();
        terminal.out()
                .println(
                        json
                                ? Json.write(Json.object("plan", plan.words(), "broken", broken))
                                : broken == null ? "all invariants held in " + plan : broken);
        return failure == null ? ExitStatus.DONE : ExitStatus.FAILED;
    }
}
