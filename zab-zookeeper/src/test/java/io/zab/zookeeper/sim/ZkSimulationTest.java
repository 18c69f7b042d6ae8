package io.zab.zookeeper.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ZkSimulationTest {
    private static Set<Activity> exercisedBy(String seeds) throws InterruptedException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ZkCampaign campaign = new ZkCampaign(new PrintStream(output, true, StandardCharsets.UTF_8));
        int status = campaign.run("--seeds=" + seeds);
        assertThat(status).as(output.toString(StandardCharsets.UTF_8)).isZero();
        return campaign.counts().keySet();
    }

    @Test
    @Tag("integration")
    void invariantsHoldForAFewSeeds() throws InterruptedException {
        Set<Activity> rare = Set.of(
                Activity.IGNORED_WRITES, Activity.IGNORED_EXPIRIES, Activity.CATCH_UPS, Activity.RESTARTS_OF_ALL);
        Set<Activity> missing = EnumSet.complementOf(EnumSet.copyOf(rare));
        missing.removeAll(exercisedBy("2..4"));
        // Any change to the simulator alters what a seed reaches.
        for (int seed = 5; seed <= 12 && !missing.isEmpty(); seed++) {
            missing.removeAll(exercisedBy(seed + ".." + seed));
        }
        assertThat(missing).isEmpty();
    }

    @Test
    @Tag("long")
    void invariantsHoldInACampaignThatExercisesEverything() throws InterruptedException {
        boolean full = !"ci".equals(System.getProperty("zab.long.size"));
        Set<Activity> expected = EnumSet.allOf(Activity.class);
        if (!full) {
            expected.remove(Activity.IGNORED_EXPIRIES);
        }
        assertThat(exercisedBy(full ? "101..300" : "101..110")).containsAll(expected);
    }
}
