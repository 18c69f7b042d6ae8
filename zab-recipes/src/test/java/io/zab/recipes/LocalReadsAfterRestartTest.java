package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DeadlinePassedException;
import io.zab.recipes.job.Schedule;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes' reads that need no quorum, on a node that has served and on one that has not. */
@Timeout(120)
@Tag("integration")
class LocalReadsAfterRestartTest {
    private final AtomicBoolean impatient = new AtomicBoolean();
    private final TestCluster<Coordination> cluster = TestCluster.start(3, builder -> {
        Coordination recipes = Coordination.create();
        builder.mount(recipes.mount()).proposeTimeout(Duration.ofMillis(impatient.get() ? 100 : 30_000));
        return recipes;
    });

    @BeforeEach
    void writeAndLoseTheQuorum() throws Exception {
        Coordination first = cluster.get(1);
        first.config().put("key", new byte[] {7}).get();
        first.job("report", Schedule.every(Duration.ofDays(1))).run(_ -> {});
        cluster.await(() -> first.jobControl("report").status().get().isPresent());
        cluster.kill(2);
        cluster.kill(3);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void nodeThatHasServedAnswersAtOnceWithoutAQuorum() {
        assertThat(cluster.get(1).config().getLocal("key").getNow(null)).isPresent();
        assertThat(cluster.get(1).jobControl("report").localStatus()).isPresent();
        assertThat(cluster.get(1).jobControl("other").localStatus()).isEmpty();
    }

    @Test
    void restartedNodeFailsAtTheDeadlineWithoutAQuorum() {
        cluster.kill(1);
        impatient.set(true);
        cluster.start(1);

        assertThatThrownBy(() -> cluster.get(1).config().getLocal("key").get())
                .hasCauseInstanceOf(DeadlinePassedException.class);
        assertThatThrownBy(() -> cluster.get(1).jobControl("report").localStatus())
                .isInstanceOf(DeadlinePassedException.class);
    }

    @Test
    void restartedNodeAnswersOnceItHasCaughtUp() throws Exception {
        cluster.kill(1);
        cluster.start(1);
        var entry = cluster.get(1).config().getLocal("key");
        cluster.start(2);

        assertThat(cluster.get(1).jobControl("report").localStatus()).isPresent();
        assertThat(entry.get()).isPresent();
    }
}
