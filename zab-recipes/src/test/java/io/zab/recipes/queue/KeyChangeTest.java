package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.state.queue.MessageTables;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cancels and reschedules messages by their offer keys. */
@Timeout(120)
class KeyChangeTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final OfferOptions KEYED = OfferOptions.defaults().key("key");

    enum Stage {
        READY,
        DELAYED,
        TIMED,
        RETRYING,
        LEASED,
        DEAD,
        GONE;

        boolean waits() {
            return compareTo(LEASED) < 0;
        }

        boolean staysQueued() {
            return this == LEASED || this == DEAD;
        }
    }

    private ScriptedCluster cluster = new ScriptedCluster();
    private QueueOptions options = QueueOptions.defaults().maxAttempts(2).maxKeys(1);

    private WorkQueue<String> queue() {
        return cluster.zab(2).queue("reminders", Codec.strings(), options);
    }

    private Delivery<String> next() {
        return cluster.await(queue().take(DAY, DAY)).orElseThrow();
    }

    private int messages() {
        QueueStats stats = cluster.await(queue().stats());
        return stats.delayed() + stats.ready() + stats.leased() + stats.dead();
    }

    private long offerAndReach(Stage stage) {
        long id = cluster.await(queue().offer(
                        "old",
                        switch (stage) {
                            case DELAYED -> KEYED.delay(Duration.ofSeconds(2));
                            case TIMED -> KEYED.deliverAt(cluster.time().plusSeconds(2));
                            default -> KEYED;
                        }));
        switch (stage) {
            case RETRYING -> cluster.await(next().nack(Duration.ofSeconds(2)));
            case LEASED -> next();
            case DEAD -> {
                cluster.await(next().nack(Duration.ZERO));
                cluster.await(next().nack(Duration.ZERO));
            }
            case GONE -> cluster.await(next().ack());
            default -> {}
        }
        return id;
    }

    @ParameterizedTest
    @EnumSource
    void cancelRemovesOnlyAWaitingMessageAndAlwaysFreesTheKey(Stage stage) throws IOException {
        long old = offerAndReach(stage);

        assertThat(cluster.await(queue().cancelByKey("key"))).isEqualTo(stage.waits());
        assertThat(messages()).isEqualTo(stage.staysQueued() ? 1 : 0);
        cluster.node(2).catchUpBySnapshot();

        long id = cluster.await(queue().offer("new", KEYED));
        assertThat(id).isNotEqualTo(old);
        // The old retention must not end the new key.
        cluster.advance(Duration.ofMinutes(11));
        assertThat(cluster.await(queue().offer("repeat", KEYED))).isEqualTo(id);
        assertThat(next().value()).isEqualTo("new");
    }

    @ParameterizedTest
    @EnumSource(names = {"READY", "DELAYED", "TIMED", "RETRYING"})
    void rescheduleReplacesEveryEarlierTimeAndKeepsTheKey(Stage stage) {
        long id = offerAndReach(stage);
        Instant time = cluster.time().plusSeconds(9);

        assertThat(cluster.await(queue().rescheduleByKey("key", time))).isTrue();
        assertThat(cluster.await(queue().offer("repeat", KEYED))).isEqualTo(id);

        Delivery<String> delivery = next();
        assertThat(cluster.time()).isBetween(time, time.plusMillis(50));
        assertThat(delivery.id()).isEqualTo(id);
        assertThat(delivery.attempt()).isEqualTo(stage == Stage.RETRYING ? 2 : 1);
    }

    @Test
    void rescheduledRetryKeepsItsCauseAndShowsItsNewTime() {
        long id = offerAndReach(Stage.READY);
        cluster.await(next().nack(DAY, "the mail server is down"));
        Instant time = cluster.time().plusSeconds(60);

        cluster.await(queue().rescheduleByKey("key", DAY.plus(DAY)));
        cluster.await(queue().rescheduleByKey("key", time));

        MessageTables tables = MessageTables.of(cluster.node(1).recipes.parts().queues());
        assertThat(tables.cause(id)).isEqualTo("the mail server is down");
        assertThat(tables.changeTime(id)).isEqualTo(time.toEpochMilli());
        cluster.await(queue().cancelByKey("key"));
        assertThat(MessageTables.of(cluster.node(1).recipes.parts().queues())
                        .texts()
                        .size())
                .isZero();
    }

    @Test
    void delayReplacesATimeAndZeroMakesTheMessageReady() {
        offerAndReach(Stage.TIMED);

        assertThat(cluster.await(queue().rescheduleByKey("key", DAY))).isTrue();
        cluster.advance(Duration.ofSeconds(5));
        assertThat(cluster.await(queue().stats()).delayed()).isEqualTo(1);

        assertThat(cluster.await(queue().rescheduleByKey("key", Duration.ZERO))).isTrue();
        assertThat(cluster.await(queue().stats()).ready()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "DEAD", "GONE"})
    void offerAfterALateRescheduleAddsAMessage(Stage stage) {
        offerAndReach(stage);
        QueueStats before = cluster.await(queue().stats());

        assertThat(cluster.await(queue().rescheduleByKey("key", DAY))).isFalse();
        assertThat(cluster.await(queue().stats())).isEqualTo(before);

        cluster.await(queue().offer("new", KEYED));
        assertThat(next().value()).isEqualTo("new");
    }

    @Test
    void messageThatWasLeasedCanBeCancelledWhileItWaitsForItsRetry() {
        offerAndReach(Stage.READY);
        Delivery<String> delivery = next();
        assertThat(cluster.await(queue().cancelByKey("key"))).isFalse();
        cluster.await(delivery.nack(DAY));

        assertThat(cluster.await(queue().cancelByKey("key"))).isTrue();
        assertThat(messages()).isZero();
    }

    @Test
    void endOfTheOldMessageLeavesTheKeyToItsSuccessor() {
        offerAndReach(Stage.READY);
        Delivery<String> old = next();
        cluster.await(queue().cancelByKey("key"));
        cluster.await(queue().offer("new", KEYED.delay(DAY)));

        assertThat(cluster.await(old.ack())).isTrue();

        assertThat(cluster.await(queue().cancelByKey("key"))).isTrue();
    }

    @Test
    void refusedSuccessorLeavesTheKeyToTheOldMessage() {
        options = options.maxMessages(1);
        offerAndReach(Stage.READY);
        Delivery<String> old = next();
        cluster.await(queue().cancelByKey("key"));

        assertThatThrownBy(() -> cluster.await(queue().offer("new", KEYED)))
                .hasCauseInstanceOf(LimitExceededException.class);

        cluster.await(old.nack(DAY));
        assertThat(cluster.await(queue().cancelByKey("key"))).isTrue();
    }

    @Test
    void cancelLeavesNothingBehind() {
        offerAndReach(Stage.TIMED);
        cluster.await(queue().cancelByKey("key"));

        assertThat(cluster.usedBytes()).isZero();
        assertThat(cluster.await(queue().cancelByKey("key"))).isFalse();
    }

    @Test
    void offerDoesNotOvertakeACancelThatWaitsForTheUpgrade() {
        cluster = ScriptedCluster.atVersion(4);

        CompletableFuture<Long> old = queue().offer("old", KEYED);
        CompletableFuture<Boolean> cancel = queue().cancelByKey("key");
        CompletableFuture<Long> offer = queue().offer("new", KEYED);
        cluster.run();
        assertThat(old).isNotDone();
        cluster.completeUpgrade();

        assertThat(cluster.await(cancel)).isTrue();
        assertThat(cluster.await(offer)).isNotEqualTo(old.join());
        assertThat(next().value()).isEqualTo("new");
    }

    @Test
    void invalidChangeFailsItsFutureWithTheReason() {
        assertThat(queue().cancelByKey(""))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("empty");
        assertThat(queue().rescheduleByKey("key", DAY.negated()))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("delay");
        assertThat(queue().rescheduleByKey("key", Instant.MAX))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("year 10000");
    }
}
