package io.zab.testkit.record.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecordSimulationTest {
    private static Set<Activity> exercisedBy(String seeds) throws InterruptedException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        RecordCampaign campaign = new RecordCampaign(new PrintStream(output, true, UTF_8));
        int status = campaign.run("--seeds=" + seeds);
        assertThat(status).as(output.toString(UTF_8)).isZero();
        return campaign.counts().keySet();
    }

    @Test
    void invariantsHoldForAFewSeeds() throws InterruptedException {
        assertThat(exercisedBy("1..3")).contains(Activity.CHAINED_WINS, Activity.STALE_COMMANDS, Activity.CONTESTS);
    }

    @Test
    @Tag("integration")
    void invariantsHoldInACampaignThatExercisesEverything() throws InterruptedException {
        assertThat(exercisedBy("4..40")).contains(Activity.values());
    }
}
