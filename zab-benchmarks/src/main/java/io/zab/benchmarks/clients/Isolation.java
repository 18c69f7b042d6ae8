package io.zab.benchmarks.clients;

import io.zab.benchmarks.clients.Neighbours.Work;
import io.zab.benchmarks.clients.Tenant.Product;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The row {@code isolation} and its options: what a {@link Bystander} suffers from neighbours and from one voter. */
final class Isolation {
    private static final Duration DISTANCE = Duration.ofMillis(80);
    private static final long FROZEN_MILLIS = 800;
    private static final long RUNNING_MILLIS = 200;

    /** The cases run in this order. The sessions of a deploy outlive it, so it is the last on its cluster. */
    private enum Case {
        QUIET(null),
        LIST(Work.LIST),
        WATCH(Work.WATCH),
        NEVER_READ(Work.NEVER_READ),
        FLOOD(Work.IMPORT),
        SLOW_VOTER(Work.IMPORT),
        DEPLOY(Work.DEPLOY),
        DISTANT_VOTER(Work.IMPORT);

        final @Nullable Work work;

        Case(@Nullable Work work) {
            this.work = work;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--cases", split = ",", paramLabel = "CASE", description = "Cases of the row isolation.")
    private List<Case> cases = List.of(Case.values());

    @Option(names = "--systems", split = ",", paramLabel = "SYSTEM", description = "Systems in the row isolation.")
    private List<Product> systems = List.of(Product.values());

    /** Longer than a lease, so that a lost hold shows. */
    @Option(names = "--case-seconds", description = "Seconds of load in each case of the row isolation.")
    private double seconds = 16;

    private final Map<Case, Map<Product, String>> results = new TreeMap<>();

    Duration time(CommandLine commandLine) {
        return Options.duration(commandLine, "--case-seconds", seconds);
    }

    void run(Runner runner, DataDirectory data, Duration time) {
        for (Product system : systems) {
            for (boolean distant : List.of(false, true)) {
                List<Case> selected = cases.stream()
                        .filter(each -> (each == Case.DISTANT_VOTER) == distant)
                        .sorted()
                        .toList();
                if (!selected.isEmpty()) {
                    runner.attempt(
                            system.label,
                            () -> data.inSubdirectory(root -> {
                                try (Voters voters = new Voters(system, root, distant ? DISTANCE : Duration.ZERO);
                                        Bystander bystander = new Bystander(system, voters.firstPort())) {
                                    for (Case each : selected) {
                                        report(runner, each, system, measure(each, system, voters, bystander, time));
                                    }
                                    return true;
                                }
                            }));
                }
            }
        }
    }

    private record Measurement(Bystander.Result result, boolean loaded, String load) {}

    private static Measurement measure(Case each, Product system, Voters voters, Bystander bystander, Duration time)
            throws Exception {
        if (each.work == null) {
            bystander.begin();
            Thread.sleep(time.toMillis() / 4);
            return new Measurement(bystander.end(time.dividedBy(4)), true, "none");
        }
        int port = each == Case.DISTANT_VOTER ? voters.leaderPort() : voters.firstPort();
        try (Neighbours neighbours = new Neighbours(system, port, each.work)) {
            bystander.begin();
            long began = System.nanoTime();
            neighbours.start();
            letRun(each, voters, time.dividedBy(2));
            long halfway = neighbours.completed();
            letRun(each, voters, time.dividedBy(2));
            if (each == Case.DEPLOY) {
                neighbours.awaitReplicas();
            }
            long completed = neighbours.completed();
            return new Measurement(
                    bystander.end(each == Case.DEPLOY ? Duration.ofNanos(System.nanoTime() - began) : time),
                    each == Case.DEPLOY || completed > halfway,
                    String.format(Locale.ROOT, "%,d %s", completed, each.work.unit));
        }
    }

    private static void letRun(Case each, Voters voters, Duration time) throws Exception {
        if (each != Case.SLOW_VOTER) {
            Thread.sleep(time);
            return;
        }
        ChildJvm voter = voters.otherFollower();
        for (long began = System.nanoTime(); System.nanoTime() - began < time.toNanos(); ) {
            voter.pause();
            Thread.sleep(FROZEN_MILLIS);
            voter.resume();
            Thread.sleep(RUNNING_MILLIS);
        }
    }

    private void report(Runner runner, Case each, Product system, Measurement measurement) {
        Bystander.Result result = measurement.result();
        runner.log(system.label, each.label() + ": " + result + "; " + measurement.load());
        results.computeIfAbsent(each, _ -> new EnumMap<>(Product.class))
                .put(
                        system,
                        String.join(
                                " | ",
                                result.lostHold() ? "1" : "0",
                                result.missedRuns() + " of " + result.dueRuns(),
                                Figures.number(result.medianMillis()),
                                Figures.number(result.maxMillis()),
                                measurement.load()));
        runner.attempt(system.label, () -> {
            if (system == Product.ZAB && result.suffered()) {
                throw new IllegalStateException("The bystander suffered in the case " + each.label() + ": " + result);
            } else if (!measurement.loaded()) {
                throw new IllegalStateException("The neighbours did no work in the second half of the case "
                        + each.label() + ", so it shows nothing. Raise --case-seconds, or use an idle machine");
            }
        });
    }

    MarkdownTable table() {
        MarkdownTable table = new MarkdownTable(
                2,
                "Case | System | Lost holds | Missed runs | Free lock, median ms | Free lock, max ms | Neighbours' work");
        results.forEach(
                (each, bySystem) -> bySystem.forEach((system, cells) -> table.add(each.label(), system.label, cells)));
        return table;
    }
}
