package io.zab.recipes.internal.node.console;

import static io.zab.recipes.internal.node.console.FailingQueue.HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.TakeAhead;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What messages gain after they were accepted stays within shares of the reserve, which is 1 MiB here. */
class FailuresWhenFullTest {
    private static final int MESSAGES = 3_000;
    private static final long QUARTER = 256 << 10;
    private static final String CAUSE = "x".repeat(150);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ReplicatedState state = cluster.node(2).recipes.state();

    private FailingQueue fill(int maxAttempts) {
        List.of(1, 2, 3).forEach(id -> cluster.node(id).heapBytes = 40 << 20);
        FailingQueue queue = new FailingQueue(cluster, maxAttempts);
        for (int i = 0; i < MESSAGES; i++) {
            queue.offer();
        }
        cluster.advance(Duration.ofSeconds(3));
        cluster.await(queue.node.process().submit(null, new BudgetCommand.SetBudget(state.usedBytes()), set -> set));
        return queue;
    }

    @Test
    void deadLettersWithOneCauseShareIt() {
        FailingQueue queue = fill(1);
        long accepted = state.footprint();
        for (int i = 0; i < MESSAGES; i++) {
            queue.fail(queue.take(), Duration.ZERO, CAUSE);
        }

        assertThat(state.footprint() - accepted).isLessThan(2_000);
        assertThat(queue.page("dead", CAUSE.substring(0, 80))).containsEntry("total", MESSAGES);
    }

    @Test
    void distinctCausesAreShortenedAndThenDropped() {
        FailingQueue queue = fill(1);
        long accepted = state.footprint();
        for (int i = 0; i < MESSAGES; i++) {
            queue.fail(queue.take(), Duration.ZERO, i + CAUSE);
        }

        assertThat(state.footprint() - accepted).isLessThan(QUARTER + 2_000);
        assertThat(queue.stats().dead()).isEqualTo(MESSAGES);
        assertThat(queue.rows("dead"))
                .extracting(row -> row.get("cause").toString().length())
                .containsOnly(80, 0);
    }

    @Test
    void deadLettersKeepTheirWholeCausesBelowTheLimit() {
        FailingQueue queue = fill(1);
        cluster.await(queue.node.process().submit(null, new BudgetCommand.SetBudget(4 << 20), set -> set));
        for (int i = 0; i < MESSAGES; i++) {
            queue.fail(queue.take(), Duration.ZERO, i + CAUSE + "end");
        }

        assertThat(queue.page("dead", CAUSE + "end")).containsEntry("total", MESSAGES);
    }

    @Test
    void heapIsKeptFreeOnlyForMessagesWithoutATimerOrANote() {
        FailingQueue queue = new FailingQueue(cluster, 2);
        queue.offerAndFail(HOUR, "Timeout");
        queue.offerAndFail(Duration.ZERO, "Timeout");
        queue.fail(queue.take(), Duration.ZERO, "Timeout");
        cluster.await(queue.mails.offer("later", OfferOptions.defaults().delay(HOUR)));
        assertThat(queue.node.parts().queues().growthBytes()).isZero();

        queue.offer();
        assertThat(queue.node.parts().queues().growthBytes()).isPositive();
    }

    @Test
    void restoredNodeAccountsAlikeWhileAFullClusterDrainsAcrossTheUpgrade() throws IOException {
        ScriptedCluster old = ScriptedCluster.withRulesOf(4);
        FailingQueue queue = new FailingQueue(old, 2);
        for (int i = 0; i < 20; i++) {
            queue.offerAndFail(Duration.ZERO, CAUSE);
            queue.fail(queue.take(), Duration.ZERO, i % 3 + CAUSE);
            queue.offerAndFail(Duration.ofSeconds(10), CAUSE);
        }
        old.await(queue.node.process().submit(null, new BudgetCommand.SetBudget(0), set -> set));
        List<Runnable> steps = List.of(
                old::completeUpgrade,
                () -> old.await(queue.perform(OperatorAction.REDRIVE_ALL, queue.seen())),
                () -> IntStream.range(0, 20)
                        .forEach(i -> queue.fail(queue.take(), Duration.ofSeconds(1), i % 3 + CAUSE)),
                () -> old.advance(Duration.ofSeconds(11)),
                () -> IntStream.range(0, 30).forEach(i -> queue.fail(queue.take(), Duration.ZERO, i % 5 + CAUSE)),
                () -> IntStream.range(0, 10).forEach(_ -> old.await(queue.take().ack())),
                () -> old.await(queue.perform(OperatorAction.DISCARD_ALL, queue.seen())));

        for (Runnable step : steps) {
            old.node(3).catchUpBySnapshot();
            step.run();
            assertThat(old.node(3).snapshot()).isEqualTo(old.node(1).snapshot());
        }
        assertThat(old.usedBytes()).isLessThan(1_000);
        assertThat(queue.stats()).isEqualTo(new QueueStats(0, 0, 0, 0, 0));
    }

    @Test
    void crashOfAMessageThatWasTakenAheadCountsAgainstTheHeap() {
        FailingQueue queue = new FailingQueue(cluster, 2);
        queue.offerAndFail(HOUR, "Timeout");
        queue.offer();
        long before = state.overhead();
        ClaimId claim = new ClaimId(queue.node.process().session().id(), 1_000);
        var take = new TakeAhead(claim, "mails", QueueCommand.Bounds.DEFAULTS, 1_000_000_000L);
        assertThat(cluster.await(queue.node.process().submit(null, take, Boolean.class::cast)))
                .isTrue();

        cluster.advance(Duration.ofSeconds(3));

        assertThat(state.overhead()).isGreaterThan(before);
    }

    @Test
    void retriesGainLittleMoreThanTheirTimers() {
        FailingQueue queue = fill(2);
        long accepted = state.footprint();
        for (int i = 0; i < MESSAGES; i++) {
            queue.fail(queue.take(), HOUR, "Timeout");
        }

        assertThat(state.footprint() - accepted - MESSAGES * Charges.ROW_BYTES / 2)
                .isLessThan(QUARTER + 2_000);
        assertThat(queue.stats().delayed()).isEqualTo(MESSAGES);
        assertThat(queue.rows("retries").get(0)).containsEntry("cause", "Timeout");
    }

    @Test
    void deliveriesAreBoundedButEverySessionGetsOne() {
        FailingQueue queue = fill(1);
        List<Delivery<String>> held = new ArrayList<>();

        assertThatThrownBy(() -> {
                    while (held.size() < MESSAGES) {
                        held.add(queue.take());
                    }
                })
                .hasCauseInstanceOf(LimitExceededException.class);

        assertThat(held).hasSizeBetween(1_000, 2_000);
        var other = cluster.zab(3).queue("mails", Codec.strings(), QueueOptions.inherited());
        assertThat(cluster.await(other.take(HOUR, Duration.ZERO))).isPresent();
        held.subList(0, 2).forEach(delivery -> cluster.await(delivery.ack()));
        assertThat(queue.take()).isNotNull();
    }

    @Test
    void causesCountUntilTheirLastMessageLeavesAlsoAfterARestore() throws IOException {
        FailingQueue queue = new FailingQueue(cluster, 2);
        queue.offer();
        cluster.await(queue.take().ack());
        long empty = state.usedBytes();
        long first = queue.offerAndFail(HOUR, CAUSE);
        long one = state.usedBytes() - empty;
        long second = queue.offerAndFail(HOUR, CAUSE);
        assertThat(state.usedBytes() - empty).isLessThan(2 * one - 2 * CAUSE.length());

        cluster.node(2).catchUpBySnapshot();
        cluster.await(queue.mails.cancel(first));
        assertThat(queue.rows("retries").get(0)).containsEntry("cause", CAUSE);
        cluster.await(queue.mails.cancel(second));

        assertThat(state.usedBytes()).isEqualTo(empty);
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }
}
