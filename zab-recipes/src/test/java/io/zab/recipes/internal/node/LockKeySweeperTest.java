package io.zab.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.ScriptedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LockKeySweeperTest {
    private static final String OWNER = new UUID(1, 2) + " ";

    private ScriptedCluster cluster = new ScriptedCluster();

    private void put(String key, String value) {
        cluster.await(cluster.zab(2).config().put(key, value.getBytes(StandardCharsets.UTF_8)));
    }

    private List<String> keysAfter(int seconds) {
        cluster.advance(Duration.ofSeconds(seconds));
        return cluster.await(cluster.zab(2).config().list("", "", 10_000)).stream()
                .map(Entry::key)
                .toList();
    }

    @Test
    void markerOutlivesItsHoldByTheTtlAndAQuarter() {
        var hold = cluster.await(cluster.zab(2).lock("mail:a").acquire());
        put(".locks/mail:a", "20000");
        assertThat(keysAfter(40)).hasSize(1);

        cluster.leaderTime = cluster.leaderTime.plusSeconds(3600);
        hold.close();
        cluster.run();
        assertThat(keysAfter(24)).hasSize(1);
        assertThat(keysAfter(4)).isEmpty();
    }

    @Test
    void keyOfANamespaceIsNeverAMarker() {
        put("shop:.locks/pid", "4711");
        assertThat(keysAfter(20)).containsExactly("shop:.locks/pid");
    }

    @Test
    void lateDeletionSparesALockThatWasTakenAgain() {
        put("shedlock/locks/a", OWNER + "PT1S");
        cluster.node(1).stalled = true;
        put("shedlock/locks/a", OWNER + "PT1H");
        assertThat(keysAfter(5)).hasSize(1);
    }

    @Test
    void upgradeRemovesLeftoversAndKeepsLiveLocksAndOtherData() {
        cluster = ScriptedCluster.atVersion(3);
        for (int i = 0; i < 2100; i++) {
            put("app:shedlock/locks/" + i, OWNER + "PT1H");
        }
        put("app:shedlock/clock", "");
        cluster.leaderTime = cluster.leaderTime.plusSeconds(3601);
        put("shedlock/locks/live", OWNER + "PT1H");
        put("shedlock/locks/text", "hello");
        put("shedlock/clockwork", "");
        assertThat(keysAfter(5)).hasSize(2104);

        cluster.completeUpgrade();
        assertThat(keysAfter(20)).containsExactly("shedlock/clockwork", "shedlock/locks/live", "shedlock/locks/text");
        int records = cluster.logSize();
        keysAfter(20);
        assertThat(cluster.logSize()).isEqualTo(records);
    }
}
