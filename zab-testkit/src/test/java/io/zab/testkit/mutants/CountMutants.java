package io.zab.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Counts the seeds needed to kill each mutant, and checks that the tests and scenarios it names kill it too. Run it
 * with {@code zab-testkit/mutants/count.sh}.
 */
final class CountMutants {
    /** A mutant can make a run loop forever. This is ample for 20,000 simulated or a few thousand threaded runs. */
    private static final int MINUTES_MAX = 45;

    private static final String TESTS = "io.zab.testkit.mutants.NamedTests";
    private static final String THREADED = "io.zab.server.threads.ThreadedRuns";
    /** The options that select another module's campaign. */
    private static final Map<String, String> CAMPAIGNS =
            Map.of("--recipes", "io.zab.recipes.sim.RecipeCampaign", "--zookeeper", "io.zab.zookeeper.sim.ZkCampaign");

    private static final String SCENARIOS = "zab-testkit/src/test/resources/scenarios";

    private final Path root;
    private final PrintStream out;
    private final MutatedTree tree;
    /** The highest number of seeds used, for each set of simulator options. */
    private final Map<List<String>, Long> seedsUsed = new LinkedHashMap<>();

    private long from = 1;
    private long to = 20_000;
    private int threads = 1;
    private int catches = 1;
    private int rotating;
    private boolean testsOnly;
    private String steps = "";

    private CountMutants(Path root, String libraries, Path work, PrintStream out) {
        this.root = root;
        this.out = out;
        this.tree = new MutatedTree(root, libraries, work, out);
    }

    /** Arguments: the project root, the library class path, then the options of {@code count.sh}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path work = Files.createTempDirectory("zab-mutants");
        int status;
        try {
            CountMutants tool = new CountMutants(Path.of(args[0]), args[1], work, System.out);
            status = tool.run(List.of(args).subList(2, args.length));
        } finally {
            MutatedTree.delete(work);
        }
        System.exit(status);
    }

    private int run(List<String> args) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        long base = 0;
        for (String arg : args) {
            String value = arg.substring(arg.indexOf('=') + 1);
            if (arg.startsWith("--seeds=")) {
                int dots = value.indexOf("..");
                from = Long.parseLong(value.substring(0, dots));
                to = Long.parseLong(value.substring(dots + 2));
            } else if (arg.startsWith("--threads=")) {
                threads = Integer.parseInt(value);
            } else if (arg.startsWith("--catches=")) {
                catches = Integer.parseInt(value);
            } else if (arg.startsWith("--steps=")) {
                steps = arg;
            } else if (arg.equals("--tests")) {
                testsOnly = true;
            } else if (arg.startsWith("--rotating=")) {
                rotating = Integer.parseInt(value);
            } else if (arg.startsWith("--base=")) {
                base = Long.parseLong(value);
            } else if (arg.startsWith("-")) {
                out.println("Unknown option: " + arg
                        + "\nUse count.sh [--seeds=FROM..TO] [--catches=N] [--steps=FROM..TO] [--tests] [--threads=N] [NAME ...]"
                        + " or count.sh --rotating=N --base=SEED");
                return 2;
            } else {
                names.add(arg);
            }
        }
        List<Mutant> all = Mutant.all(root.resolve("zab-testkit/mutants"));
        for (String name : names) {
            if (all.stream().noneMatch(mutant -> mutant.name().equals(name))) {
                out.println("No such mutant: " + name);
                return 2;
            }
        }
        if (rotating > 0) {
            return rotate(all, base);
        }
        return count(all.stream()
                .filter(one -> names.isEmpty() || names.contains(one.name()))
                .filter(one -> !testsOnly || !named(one).isEmpty())
                .toList());
    }

    /** Runs a sample of the quickly killed mutants, chosen by {@code base}, each on its own range of seeds. */
    private int rotate(List<Mutant> all, long base) throws IOException, InterruptedException {
        List<Mutant> quick =
                new ArrayList<>(all.stream().filter(one -> one.within() > 0).toList());
        Collections.shuffle(quick, new Random(base));
        out.println("mutants: base " + base + ", " + Math.min(rotating, quick.size()) + " of " + quick.size());
        int survived = 0;
        long began = System.nanoTime();
        from = base;
        catches = 1;
        for (Mutant mutant : quick.subList(0, Math.min(rotating, quick.size()))) {
            to = from + mutant.within() - 1;
            SeedCount count = simulate(tree.with(mutant), mutant.simulate());
            survived += count.killed() == 0 ? 1 : 0;
            out.printf(
                    "mutants: %s: %s%n",
                    mutant.name(),
                    count.killed() == 0
                            ? "SURVIVED seeds " + from + ".." + to + (count.ended() ? "" : " (did not finish)")
                            : "killed after " + count.seeds() + " seeds by " + count.failedRules());
            from = to + 1;
        }
        out.printf("mutants: %d survived, %.0f s%n", survived, (System.nanoTime() - began) / 1e9);
        return survived == 0 ? 0 : 1;
    }

    private int count(List<Mutant> mutants) throws IOException, InterruptedException {
        List<String> named =
                mutants.stream().flatMap(one -> named(one).stream()).distinct().toList();
        List<String> failing = run(named, tree.unchanged());
        if (!failing.isEmpty()) {
            out.println("These fail without a mutant: " + failing);
            return 1;
        }
        out.println("| mutant | rule | killed in | median seeds | killed by |\n|---|---|---|---|---|");
        int problems = 0;
        for (Mutant mutant : mutants) {
            try {
                problems += count(mutant) ? 0 : 1;
            } catch (IllegalStateException e) {
                problems++;
                out.printf("| `%s` | %s | DOES NOT APPLY | - | %s |%n", mutant.name(), mutant.rule(), e.getMessage());
            }
            out.flush();
        }
        return seedsPassWithoutMutant() && problems == 0 ? 0 : 1;
    }

    /** Checks that the seeds pass on the unchanged code; otherwise their failures prove nothing about a mutant. */
    private boolean seedsPassWithoutMutant() throws IOException, InterruptedException {
        for (Map.Entry<List<String>, Long> each : seedsUsed.entrySet()) {
            to = from + each.getValue() - 1;
            SeedCount unchanged = simulate(tree.unchanged(), each.getKey());
            if (unchanged.killed() > 0 || !unchanged.ended()) {
                out.println("The same seeds fail without a mutant: " + unchanged.failedRules());
                return false;
            }
        }
        return true;
    }

    /** Returns false if the mutant survived the seeds or one of its tests. */
    private boolean count(Mutant mutant) throws IOException, InterruptedException {
        String classes = tree.with(mutant);
        SeedCount count = testsOnly || !mutant.unseen().isEmpty() ? skipped() : simulate(classes, mutant.simulate());
        if (count.killed() > 0) {
            seedsUsed.merge(mutant.simulate(), count.seeds(), Math::max);
        }
        List<String> killers = new ArrayList<>();
        boolean killed = testsOnly || count.killed() > 0 || !mutant.unseen().isEmpty();
        killers.add(count.killed() > 0 ? count.failedRules() : killed ? mutant.unseen() : "SURVIVED");
        List<String> named = named(mutant);
        List<String> failed = run(named, classes);
        for (String name : named) {
            String simple = name.replaceFirst(name.endsWith(".txt") ? ".*/" : "^([a-z]+\\.)+", "");
            killers.add(failed.contains(name) ? simple : "SURVIVED " + simple);
            killed &= failed.contains(name);
        }
        out.printf(
                "| `%s` | %s | %d of %d%s | %s | %s |%n",
                mutant.name(),
                mutant.rule(),
                count.killed(),
                count.seeds(),
                count.ended() || count.killed() >= catches ? "" : " (did not finish)",
                count.killed() == 0 ? "-" : String.valueOf(count.medianGap()),
                String.join("; ", killers));
        return killed;
    }

    /** Returns the mutant's tests and scenarios as arguments for {@link NamedTests}. */
    private List<String> named(Mutant mutant) {
        List<String> named = new ArrayList<>(mutant.tests());
        mutant.scenarios()
                .forEach(scenario ->
                        named.add(root.resolve(SCENARIOS).resolve(scenario).toString()));
        return named;
    }

    /** Returns the names that fail. Each module's tests run in that module's folder. */
    private List<String> run(List<String> named, String classes) throws IOException, InterruptedException {
        List<String> failed = new ArrayList<>();
        for (String module : List.of("zab-core", "zab-testkit", "zab-recipes", "zab-zookeeper")) {
            failed.addAll(run(
                    module,
                    named.stream().filter(name -> moduleOf(name).equals(module)).toList(),
                    classes));
        }
        return failed;
    }

    private static String moduleOf(String name) {
        if (name.endsWith(".txt") || name.startsWith("io.zab.testkit.")) {
            return "zab-testkit";
        }
        if (name.startsWith("io.zab.zookeeper.")) {
            return "zab-zookeeper";
        }
        return name.startsWith("io.zab.recipes.") ? "zab-recipes" : "zab-core";
    }

    private List<String> run(String module, List<String> named, String classes)
            throws IOException, InterruptedException {
        if (named.isEmpty()) {
            return List.of();
        }
        TreeSet<String> sources = new TreeSet<>(List.of(TESTS));
        named.stream().filter(name -> !name.endsWith(".txt")).forEach(name -> sources.add(name.replaceAll("#.*", "")));
        String tests = tree.tests(List.copyOf(sources));
        List<String> arguments = new ArrayList<>(List.of("-cp", tests + File.pathSeparator + classes, TESTS));
        arguments.addAll(named);
        List<String> failed = new ArrayList<>(named);
        List<String> missing = new ArrayList<>();
        new Jvm(root.resolve(module), arguments)
                .run(
                        line -> {
                            if (line.startsWith("TEST ") && line.endsWith(" PASSED")) {
                                failed.remove(line.substring("TEST ".length(), line.length() - " PASSED".length()));
                            } else if (line.startsWith("TEST ") && line.endsWith(" MISSING")) {
                                missing.add(line);
                            }
                            return true;
                        },
                        3,
                        TimeUnit.MINUTES);
        if (!missing.isEmpty()) {
            throw new IllegalStateException("No such test: " + missing);
        }
        return failed;
    }

    private SeedCount skipped() {
        SeedCount count = new SeedCount(from, to);
        count.skip();
        return count;
    }

    /** Returns the JVM arguments up to and including the main class. */
    private List<String> program(String classes, List<String> options) throws IOException {
        if (options.contains("--threaded")) {
            return List.of("-cp", tree.tests(List.of(THREADED)) + File.pathSeparator + classes, THREADED);
        }
        // Logback is on the class path for the tests. Its output would mix with the lines parsed here.
        String noLogging = "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider";
        for (String option : options) {
            String campaign = CAMPAIGNS.get(option);
            if (campaign != null) {
                return List.of(
                        noLogging, "-cp", tree.tests(List.of(campaign)) + File.pathSeparator + classes, campaign);
            }
        }
        return List.of(noLogging, "-cp", classes, "io.zab.testkit.Simulate");
    }

    private SeedCount simulate(String classes, List<String> options) throws IOException, InterruptedException {
        SeedCount count = new SeedCount(from, to);

        List<String> arguments = new ArrayList<>(program(classes, options));
        arguments.addAll(List.of(
                // At least two seeds: a single seed has a different output format.
                "--seeds=" + from + ".." + Math.max(to, from + 1),
                "--threads=" + threads,
                "--lines=0",
                "--failures=" + Integer.MAX_VALUE));
        options.stream().filter(option -> !CAMPAIGNS.containsKey(option)).forEach(arguments::add);
        if (!steps.isEmpty()) {
            arguments.add(steps);
        }
        new Jvm(root, arguments)
                .run(
                        line -> {
                            count.read(line);
                            return count.killed() < catches;
                        },
                        rotating > 0 ? 1 : MINUTES_MAX,
                        TimeUnit.MINUTES);
        return count;
    }
}
