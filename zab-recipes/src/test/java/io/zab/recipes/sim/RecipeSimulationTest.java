package io.zab.recipes.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.run.Plan;
import io.zab.testkit.sim.Simulation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecipeSimulationTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final RecipeCampaign campaign = new RecipeCampaign(new PrintStream(output, true, StandardCharsets.UTF_8));

    private void assertPasses(String... options) throws InterruptedException {
        int status = campaign.run(options);
        assertThat(status).as(output.toString(StandardCharsets.UTF_8)).isZero();
    }

    @Test
    void invariantsHoldForAFewSeeds() throws InterruptedException {
        assertPasses("--seeds=1..8", "--peers=3", "--leases=5");
        assertThat(List.of(
                        Activity.GRANTS,
                        Activity.EXPIRIES,
                        Activity.RESTORES,
                        Activity.ACKS,
                        Activity.WATCH_EVENTS,
                        Activity.ITEM_STARTS,
                        Activity.IDLE_PERIODS))
                .allSatisfy(activity -> assertThat(campaign.counts().get(activity))
                        .as("%s", activity)
                        .isPositive());
    }

    @Test
    @Tag("long")
    void invariantsHoldInACampaignThatExercisesEverything() throws InterruptedException {
        assertPasses("--seeds=101.." + ("ci".equals(System.getProperty("zab.long.size")) ? 180 : 1100));
        assertThat(campaign.counts())
                .allSatisfy((activity, count) ->
                        assertThat(count).as("%s", activity).isPositive());
    }

    @Test
    void replayLineRepeatsTheRun() throws InterruptedException {
        Plan plan = Plan.of(5).peers(2);
        Simulation original = campaign.simulation(plan, null, 1);
        original.run(plan.until());

        String[] options =
                campaign.replayLine(plan).replaceFirst(".*RecipeCampaign ", "").split(" ");
        assertPasses(options);
        assertThat(campaign.lastTraceHash()).isEqualTo(original.traceHash());
    }
}
