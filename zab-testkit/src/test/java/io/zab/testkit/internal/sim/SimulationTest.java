package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.Mark;
import io.zab.testkit.TestSize;
import io.zab.testkit.internal.cli.Simulate;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Shrinker;
import io.zab.testkit.internal.run.Shrunk;
import io.zab.testkit.internal.run.Worlds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {
    private static final int SEEDS = 2000;
    private static final int FIRST_SEEDS = 20;
    private static final int SHORT_CAMPAIGN_SEEDS = 200;

    /** If a mark is not hit in the fixed seeds, further seeds are tried in batches up to this limit. */
    private static final int AT_MOST = 10_000;

    private static final int PART = 500;

    /** Regression runs, each with the bug it found and the fix. */
    private static final Path ONCE_BROKEN = Path.of("src/test/resources/once-broken.txt");

    private final Coverage coverage = new Coverage();
    private final Queue<HealTime> healed = new ConcurrentLinkedQueue<>();

    @Test
    void firstSeedsViolateNoInvariant() {
        assertAllPass(seeds(1, FIRST_SEEDS).toList());
    }

    @Test
    @Tag("integration")
    void shortCampaignViolatesNoInvariant() {
        assertAllPass(seeds(FIRST_SEEDS + 1, SHORT_CAMPAIGN_SEEDS).toList());
    }

    @Test
    @Tag("integration")
    void runsReachTheRefusalForLostFiles() {
        for (long seed = 1; seed <= SHORT_CAMPAIGN_SEEDS && coverage.count(Mark.REFUSED_FOR_LOST_FILES) == 0; seed++) {
            assertAllPass(List.of(Plan.of(seed)));
        }

        assertThat(coverage.count(Mark.REFUSED_FOR_LOST_FILES)).isPositive();
    }

    /** In this seed, a leader without a seal waits for peer 1, which measures its hung write with its own clock. */
    @Test
    @Tag("integration")
    void timeLimitAllowsForTheSlowClockOfAStalledVoter() {
        Plan plan = Plan.of(253928980505L);
        SimCluster simulation = Worlds.OWN.make(plan, null, 1);
        simulation.run(plan.steps());
        simulation.machines().clock(1).setRate(simulation.now(), 500);

        simulation.run(Long.MAX_VALUE);

        assertThat(simulation.healTime()).isNotNull();
    }

    @Test
    @Tag("long")
    void invariantsHoldUnderAllFaults() throws IOException {
        assertAllPass(Stream.concat(seeds(1, TestSize.of(2 * SHORT_CAMPAIGN_SEEDS, SEEDS)), onceBroken().stream())
                .distinct()
                .toList());
        if (!TestSize.isFull()) {
            return; // The percentiles and the coverage below need the full campaign.
        }
        // The limits of a single run allow for a one-second backoff, which almost no run should need.
        assertThat(within99Percent(HealTime::led))
                .as("follower timeouts until there is a leader")
                .isLessThan(4);
        assertThat(within99Percent(HealTime::rested))
                .as("follower timeouts until the cluster is idle")
                .isLessThan(8);
        assertThat(coverage.undecided()).as("undecided client histories").isLessThan(SEEDS / 100);
        for (long seed = SEEDS; !coverage.never().isEmpty() && seed < AT_MOST; seed += PART) {
            assertAllPass(seeds(seed + 1, seed + PART).toList());
        }
        assertThat(coverage.never()).as("branches that no run has taken").isEmpty();
    }

    /** Returns the 99th percentile over the runs whose timeouts suit their latencies. */
    private double within99Percent(ToDoubleFunction<HealTime> value) {
        double[] sorted = healed.stream()
                .filter(HealTime::fits)
                .mapToDouble(value)
                .sorted()
                .toArray();
        return sorted[sorted.length * 99 / 100];
    }

    private static Stream<Plan> seeds(long from, long to) {
        return LongStream.rangeClosed(from, to).mapToObj(Plan::of);
    }

    private void assertAllPass(List<Plan> plans) {
        List<Failure> broken =
                plans.parallelStream().map(this::run).flatMap(Optional::stream).toList();
        assertThat(broken).as(() -> report(broken)).isEmpty();
    }

    private static List<Plan> onceBroken() throws IOException {
        return Files.readAllLines(ONCE_BROKEN).stream()
                .filter(line -> !line.startsWith("#") && !line.isBlank())
                .map(line -> {
                    String[] parts = line.split("\\|");
                    assertThat(parts).as("run, bug and fix: " + line).hasSize(3);
                    return Plan.parse(parts[0]);
                })
                .toList();
    }

    private Optional<Failure> run(Plan plan) {
        SimCluster simulation = Worlds.OWN.make(plan, null, 1);
        try {
            return Optional.ofNullable(Failure.of(simulation, plan));
        } finally {
            Optional.ofNullable(simulation.healTime()).ifPresent(healed::add);
            coverage.add(simulation.coverage());
        }
    }

    /** Shrinks the first failure, and lists a replay command for each. */
    private static String report(List<Failure> broken) {
        Shrunk smallest = Shrinker.shrink(Worlds.OWN, broken.get(0), Duration.ofSeconds(50));
        return broken.stream()
                .map(one -> one.message() + "\n  " + Simulate.replay(one.exactly()))
                .collect(Collectors.joining(
                        "\n", smallest.told(Worlds.OWN, Simulate::replay) + "\nall failures:\n", "\n"));
    }
}
