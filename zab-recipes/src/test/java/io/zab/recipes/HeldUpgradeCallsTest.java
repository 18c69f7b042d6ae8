package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Calls that need a version which waits for an operator. */
class HeldUpgradeCallsTest {
    private ScriptedCluster cluster;

    private void holdAt(int version) {
        cluster = ScriptedCluster.atVersion(version);
        cluster.hold = "the version is held back. Run \"zab finish-upgrade\"";
    }

    private void assertRefusedAtOnce(CompletableFuture<?> call) {
        assertThat(cluster.advanceUntil(call)).isLessThan(Duration.ofSeconds(1));
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("zab finish-upgrade");
    }

    @Test
    void nodeRefusesCallsOfTheHeldVersionAtOnceAndServesTheOthers() {
        holdAt(1);
        Engine zab = cluster.zab(2);

        assertRefusedAtOnce(zab.election("chief").withPayload("address").campaign());
        assertRefusedAtOnce(zab.job("report", Schedule.every(Duration.ofHours(1)), JobOptions.defaults())
                .pause());
        assertRefusedAtOnce(
                zab.queue("mail", Codec.strings(), QueueOptions.defaults()).cancel(1));
        assertThat(cluster.await(zab.lock("lock").acquire()).isValid()).isTrue();

        cluster.completeUpgrade();
        assertThat(cluster.await(zab.election("chief").withPayload("address").campaign())
                        .isValid())
                .isTrue();
    }

    @Test
    void clientRefusesEveryCallAtOnceUntilTheUpgradeIsFinished() {
        holdAt(3);
        Engine zab = cluster.connect(2, "any").zab;

        assertRefusedAtOnce(zab.config().put("key", new byte[1]));
        assertRefusedAtOnce(zab.config().get("key"));
        assertRefusedAtOnce(zab.lock("lock").acquire());
        assertRefusedAtOnce(
                zab.queue("mail", Codec.strings(), QueueOptions.defaults()).offer("hello"));

        cluster.completeUpgrade();
        assertThat(cluster.await(zab.config().get("key"))).isEmpty();
        assertThat(cluster.await(zab.lock("lock").acquire()).isValid()).isTrue();
    }
}
