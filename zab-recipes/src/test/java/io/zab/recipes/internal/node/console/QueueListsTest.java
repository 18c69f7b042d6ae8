package io.zab.recipes.internal.node.console;

import static io.zab.recipes.internal.node.console.FailingQueue.HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.TakeAhead;
import io.zab.recipes.internal.process.Claim;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueListsTest {
    private static final Instant OFFERED = ScriptedCluster.START;
    private static final Instant LATER = OFFERED.plus(HOUR);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final FailingQueue queue = new FailingQueue(cluster, 2);

    @BeforeEach
    void setClock() {
        cluster.leaderTime = OFFERED;
    }

    private Object ofQueue(String member) {
        return queue.rows("queues").get(0).get(member);
    }

    @Test
    void messageThatIsTakenAheadIsListedAsReadyAndHasAnAge() {
        long id = queue.offer();
        cluster.leaderTime = LATER;
        queue.offer();
        RecipeProcess process = queue.node.process();
        process.runLocked(() -> process.claims().add(new Claim(process) {
            @Override
            protected byte[] command(ClaimId claim) {
                return Records.encode(new TakeAhead(claim, "mails", QueueCommand.Bounds.DEFAULTS, HOUR.toNanos()));
            }

            @Override
            protected void refresh() {}

            @Override
            protected void fail(Throwable failure) {}
        }));
        cluster.advance(SECOND);

        assertThat(queue.node.parts().queues().messages().get(id).status()).isEqualTo(Message.Status.LEASED);
        assertThat(ofQueue("oldest")).isEqualTo(OFFERED.toString());
        assertThat(queue.rows("messages").get(0))
                .containsEntry("state", "ready")
                .containsEntry("attempts", 0);
    }

    @Test
    void waitingMessageShowsItsCauseAndDueTimeAndIsRetriedNow() {
        long id = queue.offerAndFail(HOUR, "partner answered 503");
        long reminder = cluster.await(queue.mails.offer("reminder", 0, HOUR));

        assertThat(queue.rows("retries"))
                .singleElement()
                .satisfies(row -> assertThat(row)
                        .containsEntry("cause", "partner answered 503")
                        .containsEntry("frames", List.of(FailingQueue.FRAME))
                        .containsEntry("due", LATER.toString())
                        .containsEntry("died", null));
        assertThatThrownBy(() -> cluster.await(queue.perform(OperatorAction.RETRY, reminder)))
                .hasMessageContaining("waits for a retry");

        cluster.await(queue.perform(OperatorAction.RETRY, id));

        assertThat(queue.take().attempt()).isEqualTo(2);
        assertThat(queue.rows("messages").get(0))
                .containsEntry("cause", "partner answered 503")
                .containsEntry("due", null);
        assertThatThrownBy(() -> cluster.await(queue.perform(OperatorAction.RETRY, id)))
                .hasMessageContaining("waits for a retry");
    }

    @Test
    void retryFromVersion4HasNoNotesAndCanBeStartedAfterTheUpgrade() {
        FailingQueue held = new FailingQueue(ScriptedCluster.withRulesOf(4), 2);
        long id = held.offerAndFail(HOUR, "Timeout");

        assertThat(held.rows("retries").get(0)).containsEntry("cause", "").containsEntry("due", null);

        held.cluster.completeUpgrade();
        held.cluster.await(held.perform(OperatorAction.RETRY, id));
        assertThat(held.take().id()).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delay", "time", "retry", "redrive"})
    void ageCountsFromWhenAMessageBecameReady(String wait) {
        switch (wait) {
            case "delay" -> cluster.await(queue.mails.offer("a", 0, SECOND));
            case "time" -> cluster.await(queue.mails.offerAt("a", cluster.time().plus(SECOND)));
            case "retry" -> queue.offerAndFail(SECOND, "Timeout");
            default -> {
                queue.offerAndFail(Duration.ZERO, "Timeout");
                queue.fail(queue.take(), Duration.ZERO, "Timeout");
            }
        }
        cluster.leaderTime = LATER;
        cluster.await(queue.perform(OperatorAction.REDRIVE_ALL, queue.seen()));
        cluster.advance(SECOND.multipliedBy(3));

        assertThat(ofQueue("oldest")).isEqualTo(LATER.toString());
    }

    @Test
    void laterOfferThatHasBeenReadyLongerSetsTheAge() {
        cluster.await(queue.mails.offer("delayed", 0, SECOND));
        queue.offer();
        cluster.leaderTime = LATER;
        cluster.advance(SECOND.multipliedBy(3));

        assertThat(ofQueue("oldest")).isEqualTo(OFFERED.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"messages", "bytes", "keys"})
    void queueIsFullFromARefusalUntilItDrains(String bound) {
        QueueOptions options = QueueOptions.defaults();
        WorkQueue<String> bounded = queue.with(
                switch (bound) {
                    case "messages" -> options.maxMessages(2);
                    case "bytes" -> options.maxBytes(20);
                    default -> options.maxKeys(1);
                });
        queue.offer();
        cluster.await(bounded.offer("hello", OfferOptions.defaults().key("a")));
        assertThat(ofQueue("full")).isEqualTo(false);

        assertThatThrownBy(() -> cluster.await(
                        bounded.offer("hello", OfferOptions.defaults().key("b"))))
                .hasCauseInstanceOf(LimitExceededException.class);
        assertThat(ofQueue("full")).isEqualTo(true);

        cluster.await(queue.take().ack());
        assertThat(ofQueue("full")).isEqualTo(false);
    }

    @Test
    void consumersAreTheInstancesThatHoldOrAwaitAMessage() {
        queue.offer();
        assertThat(ofQueue("consumers")).isEqualTo(0);

        queue.take();
        var unused = cluster.zab(3)
                .queue("mails", Codec.strings(), QueueOptions.defaults())
                .take(HOUR, HOUR);
        unused = cluster.zab(1)
                .queue("other", Codec.strings(), QueueOptions.defaults())
                .take(HOUR, HOUR);
        cluster.run();

        assertThat(ofQueue("consumers")).isEqualTo(2);
        assertThat(queue.rows("consumers"))
                .extracting("node", "leased", "waiting")
                .containsExactly(tuple(2L, 1, 0), tuple(3L, 0, 1));
    }
}
