package io.zab.testkit.mutants;

import io.zab.testkit.mutants.Verdict.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Something that must fail with a mutant, and that a {@link Worker} runs. */
sealed interface Check {
    /** Returns the folder of the module whose class path the check needs. */
    Path module();

    List<String> jvmOptions();

    /** Runs the check. The limit applies to a test, or to a few seeds. */
    Result run(Jvm worker, Duration limit) throws InterruptedException;

    /**
     * What a check found.
     *
     * @param failed the parts of the check that did not pass
     */
    record Result(Verdict verdict, List<Check> failed) {}

    /** Sends a command, and returns a verdict only if the worker does not complete it. */
    private static Verdict execute(Jvm worker, String command, Consumer<String> lines, Duration limit)
            throws InterruptedException {
        Jvm.End end = worker.ask(
                command,
                line -> {
                    lines.accept(line);
                    return !line.equals(Worker.DONE);
                },
                limit);
        return switch (end) {
            case ANSWERED -> null;
            case TIMED_OUT -> new Verdict(Outcome.TIMED_OUT, "no result in " + limit.toSeconds() + " s");
            case EXITED -> new Verdict(Outcome.BROKEN, "the JVM exited after: " + worker.lastLine());
        };
    }

    /** A test class, a {@code Class#method} or a scenario file. */
    record Test(Path module, String name) implements Check {
        private static final Pattern RESULT = Pattern.compile("TEST (\\w+)\t([^\t]+)\t(.{0,120}).*");

        @Override
        public List<String> jvmOptions() {
            return List.of("-ea", "-XX:TieredStopAtLevel=1");
        }

        @Override
        public Result run(Jvm worker, Duration limit) throws InterruptedException {
            List<Matcher> results = new ArrayList<>();
            Verdict unfinished = execute(
                    worker,
                    "test\t" + name,
                    line -> {
                        Matcher matcher = RESULT.matcher(line);
                        if (matcher.matches()) {
                            results.add(matcher);
                        }
                    },
                    limit);
            if (unfinished != null) {
                return result(unfinished.outcome(), name, unfinished.detail());
            }
            Matcher last = results.get(results.size() - 1);
            return result(Outcome.valueOf(last.group(1)), last.group(2), last.group(3));
        }

        private Result result(Outcome outcome, String test, String reason) {
            String simple = test.replaceFirst(test.endsWith(".txt") ? ".*[/\\\\]" : "^([a-z]+\\.)+", "");
            return new Result(new Verdict(outcome, simple + ": " + reason), List.of(new Test(module, test)));
        }
    }

    /** A range of a simulator's seeds, of which {@code catches} should fail. */
    record Seeds(Path module, String simulator, List<String> options, long from, long to, int catches)
            implements Check {
        private static final String THREADED = "io.zab.server.threads.ThreadedCampaign";
        /** The options that select another simulator. */
        private static final Map<String, String> SIMULATORS = Map.of(
                "--recipes", "io.zab.recipes.sim.RecipeCampaign",
                "--record", "io.zab.testkit.record.sim.RecordCampaign",
                "--zookeeper", "io.zab.zookeeper.sim.ZkCampaign",
                "--threaded", THREADED);

        static Seeds of(Path root, List<String> options, long from, long to, int catches) throws IOException {
            for (String option : options) {
                String simulator = SIMULATORS.get(option);
                if (simulator != null) {
                    List<String> others = options.stream()
                            .filter(each -> !each.equals(option))
                            .toList();
                    return new Seeds(new TestSources(root).moduleOf(simulator), simulator, others, from, to, catches);
                }
            }
            return new Seeds(
                    root.resolve("zab-testkit"), "io.zab.testkit.internal.cli.Simulate", options, from, to, catches);
        }

        /** Threaded runs need Logback, and turn its output off themselves. */
        @Override
        public List<String> jvmOptions() {
            return List.of(
                    simulator.equals(THREADED)
                            ? "-XX:TieredStopAtLevel=1"
                            : "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider");
        }

        @Override
        public Result run(Jvm worker, Duration limit) throws InterruptedException {
            SeedCount count = new SeedCount(from);
            // Threaded runs mostly wait, so they run together. A single seed has a different output format.
            int step = simulator.equals(THREADED) ? 12 : 2;
            for (long first = from; first <= to && count.killed().size() < catches; first += step) {
                long last = Math.max(first + 1, Math.min(to, first + step - 1));
                List<String> command =
                        new ArrayList<>(List.of("simulate", simulator, "--seeds=" + first + ".." + last));
                command.addAll(List.of("--threads=1", "--lines=0", "--failures=" + step));
                command.addAll(options);
                count.begin();
                Verdict unfinished =
                        execute(worker, String.join("\t", command), count::read, limit.multipliedBy(step / 2));
                if (unfinished == null && !count.ended()) {
                    unfinished = new Verdict(Outcome.BROKEN, "the simulator did not run with " + options);
                }
                if (unfinished != null) {
                    String detail = "seeds " + first + ".." + last + ": " + unfinished.detail();
                    return new Result(new Verdict(unfinished.outcome(), detail), List.of(only(first, last)));
                }
            }
            return new Result(
                    count.killed().isEmpty()
                            ? new Verdict(Outcome.SURVIVED, "seeds " + from + ".." + to + " passed")
                            : new Verdict(Outcome.KILLED, count.describeKills()),
                    count.killed().stream()
                            .limit(catches)
                            .map(seed -> only(seed, seed))
                            .toList());
        }

        private Check only(long first, long last) {
            return new Seeds(module, simulator, options, first, last, 1);
        }
    }
}
