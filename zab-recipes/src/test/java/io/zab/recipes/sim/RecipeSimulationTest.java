package io.zab.recipes.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.sim.SimCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecipeSimulationTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final RecipeCampaign campaign = new RecipeCampaign(new PrintStream(output, true, StandardCharsets.UTF_8));

    private void assertPasses(String... options) throws InterruptedException {
        int status = campaign.run(options);
        assertThat(status).as(output.toString(StandardCharsets.UTF_8)).isZero();
    }

    private void assertExercised(Activity... activities) {
        assertThat(activities)
                .allSatisfy(activity -> assertThat(campaign.counts().get(activity))
                        .as("%s", activity)
                        .isPositive());
    }

    @Test
    void invariantsHoldForAFewSeeds() throws InterruptedException {
        assertPasses("--seeds=1..6", "--peers=3", "--leases=5");
        assertExercised(
                Activity.GRANTS,
                Activity.EXPIRIES,
                Activity.RESTORES,
                Activity.ACKS,
                Activity.WATCH_EVENTS,
                Activity.ITEM_STARTS,
                Activity.IDLE_PERIODS);
    }

    @Test
    @Tag("long")
    void invariantsHoldInACampaignThatExercisesEverything() throws InterruptedException {
        boolean full = !"ci".equals(System.getProperty("zab.long.size"));
        assertPasses(full ? "--seeds=101..500" : "--seeds=101..130");
        Set<Activity> rare = full ? Set.of() : Set.of(Activity.STALE_TICKS, Activity.LOST_RESULTS);
        Set<Activity> needOptions = Set.of(Activity.CLIENT_MOVES, Activity.BATCHES_OF_TAKES, Activity.BATCHES_OF_ACKS);
        assertExercised(Arrays.stream(Activity.values())
                .filter(activity -> !rare.contains(activity) && !needOptions.contains(activity))
                .toArray(Activity[]::new));
    }

    @Test
    @Tag("long")
    void invariantsHoldOnObserversAndAcrossVoterChanges() throws InterruptedException {
        assertPasses("--membership", "--seeds=1..15", "--leases=6");
        assertExercised(Activity.GRANTS, Activity.EXPIRIES, Activity.ACKS, Activity.WATCH_EVENTS, Activity.ITEM_STARTS);
    }

    @Test
    @Tag("long")
    void replicasAgreeAcrossMountVersionsWithObserversAndRestores() throws InterruptedException {
        assertPasses("--upgrade", "--membership", "--seeds=1..15", "--leases=6");
        assertExercised(
                Activity.RESTORES, Activity.CATCH_UPS, Activity.GRANTS, Activity.ACKS, Activity.LINGERING_HOLDS);
    }

    @Test
    @Tag("long")
    void invariantsHoldWhileRenewalsOvertakeBacklogs() throws InterruptedException {
        assertPasses("--backlogs", "--seeds=1..15", "--peers=3", "--leases=6");
        assertExercised(Activity.OVERTAKING_RENEWALS, Activity.GRANTS, Activity.EXPIRIES, Activity.RESTORES);
    }

    @Test
    @Tag("long")
    void locksAndJobsWorkOnSaturatedNodes() throws InterruptedException {
        assertPasses("--saturated", "--seeds=1..15", "--peers=3", "--leases=5");
        assertExercised(Activity.GRANTS, Activity.LOST_HOLDS, Activity.JOB_RUNS, Activity.INTERRUPTED_JOB_RUNS);
    }

    @Test
    @Tag("long")
    void invariantsHoldOnClientsThatMoveBetweenServers() throws InterruptedException {
        assertPasses("--clients", "--seeds=1..7", "--peers=3", "--leases=6");
        assertExercised(
                Activity.CLIENT_MOVES,
                Activity.GRANTS,
                Activity.EXPIRIES,
                Activity.ACKS,
                Activity.WATCH_EVENTS,
                Activity.ITEM_STARTS,
                Activity.JOB_RUNS);
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"--peers=3", "--clients", "--upgrade"})
    void invariantsHoldWhileConsumersTakeAndAcknowledgeInBatches(String option) throws InterruptedException {
        assertPasses("--prefetch", option, "--seeds=1..8", "--leases=5");
        assertExercised(Activity.BATCHES_OF_TAKES, Activity.BATCHES_OF_ACKS);
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource(LoadKind.class)
    void bystanderKeepsItsLockAndRunsItsJobBesideTheLoad(LoadKind kind) throws InterruptedException {
        boolean full = !"ci".equals(System.getProperty("zab.long.size"));
        assertPasses("--load=" + kind, full ? "--seeds=21..40" : "--seeds=21..23");
    }

    @Test
    void replayLineRepeatsTheRun() throws InterruptedException {
        Plan plan = Plan.of(5).peers(2);
        SimCluster original = campaign.simulation(plan, null, 1);
        original.run(plan.until());

        String[] options =
                campaign.replayLine(plan).replaceFirst(".*RecipeCampaign ", "").split(" ");
        assertPasses(options);
        assertThat(campaign.lastTraceHash()).isEqualTo(original.traceHash());
    }
}
