package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TimedOfferTest {
    private static final Duration DAY = Duration.ofDays(1);

    private ScriptedCluster cluster = new ScriptedCluster();

    private WorkQueue<String> queue() {
        return cluster.zab(2).queue("reminders", Codec.strings(), QueueOptions.defaults());
    }

    private String next() {
        return cluster.await(queue().take(DAY, DAY)).orElseThrow().value();
    }

    @Test
    void messageArrivesAtItsTimeAlthoughTheLeadersClockIsWrong() {
        for (Duration skew : List.of(DAY, DAY.negated())) {
            cluster.node(1).skew = skew;
            Instant time = cluster.time().plusSeconds(5).plusNanos(1);
            cluster.await(queue().offerAt("later", time.plusSeconds(3600)));
            cluster.await(queue().offerAt("sooner", time));

            assertThat(next()).isEqualTo("sooner");
            assertThat(cluster.time()).isBetween(time, time.plusMillis(50));
        }
    }

    @Test
    void newLeaderDeliversWhatBecameDueWhileDelaysStoodStill() throws IOException {
        cluster.await(queue().offer("delay", 0, DAY));
        cluster.await(queue().offerAt("time", cluster.time().plus(DAY)));
        cluster.restart(3);
        cluster.node(3).catchUpBySnapshot();
        List.of(1, 2, 3).forEach(id -> cluster.node(id).skew = DAY.plus(DAY));
        cluster.node(1).connected = false;
        cluster.elect(3);

        assertThat(next()).isEqualTo("time");
        assertThat(cluster.await(queue().stats()).delayed()).isEqualTo(1);
    }

    @Test
    void repeatedKeyKeepsTheFirstTime() {
        OfferOptions once = OfferOptions.defaults().deliverAt(Instant.MIN).key("key");
        long id = cluster.await(queue().offer("first", once));

        assertThat(cluster.await(
                        queue().offer("second", once.deliverAt(cluster.time().plus(DAY)))))
                .isEqualTo(id);
        assertThat(next()).isEqualTo("first");
    }

    @Test
    void cancelledMessageLeavesNothingBehind() {
        long id = cluster.await(queue().offerAt("job", cluster.time().plusSeconds(1)));
        assertThat(cluster.await(queue().cancel(id))).isTrue();
        int records = cluster.logSize();

        cluster.advance(Duration.ofMinutes(11));

        assertThat(cluster.logSize()).isEqualTo(records);
        assertThat(cluster.usedBytes()).isZero();
    }

    @Test
    void tenThousandMessagesWithOneTimeAllBecomeReady() {
        for (int i = 0; i < 10_000; i++) {
            var _ = queue().offerAt("job", cluster.time().plusSeconds(1));
        }
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.await(queue().stats()).ready()).isEqualTo(10_000);
    }

    @Test
    void refusedOfferNamesTheReason() {
        OfferOptions both = OfferOptions.defaults().deliverAt(Instant.EPOCH).delay(DAY);
        assertThatThrownBy(() -> cluster.await(queue().offer("job", both))).hasMessageContaining("only one");
        assertThatThrownBy(() -> cluster.await(queue().offerAt("job", Instant.MAX)))
                .hasMessageContaining("year 10000");
    }

    @Test
    void nodeThatIsNotReadyBlamesNoRelease() {
        cluster = ScriptedCluster.atVersion(2);
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).notReadyReason = "waiting for peers";
        }
        assertThatThrownBy(() -> cluster.await(queue().offerAt("job", Instant.EPOCH)))
                .hasMessageContaining("Not applied")
                .hasMessageNotContaining("0.4.0");
    }
}
