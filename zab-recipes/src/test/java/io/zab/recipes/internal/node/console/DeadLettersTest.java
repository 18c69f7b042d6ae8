package io.zab.recipes.internal.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.RetryCommand;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLettersTest {
    private ScriptedCluster cluster;
    private FailingQueue queue;

    private void start(int version, int letters) {
        cluster = ScriptedCluster.withRulesOf(version);
        queue = new FailingQueue(cluster, 1);
        for (int i = 0; i < letters; i++) {
            queue.offerAndFail(Duration.ZERO, "Timeout");
        }
    }

    private CompletableFuture<Long> clear(boolean redrive, String filter, long seen) {
        return new DeadLetters("mails", filter, seen).clear(queue.node, redrive);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheMatchingLettersThatTheOperatorSawAreCleared(boolean redrive) {
        start(Records.VERSION, 900);
        queue.offerAndFail(Duration.ZERO, "Invalid");
        long seen = queue.seen();
        queue.offerAndFail(Duration.ZERO, "Timeout");
        queue.offer();
        int before = cluster.logSize();

        assertThat(cluster.await(clear(redrive, "timeout", seen))).isEqualTo(900);

        assertThat(cluster.logSize() - before).isEqualTo(3);
        assertThat(queue.stats())
                .extracting(QueueStats::ready, QueueStats::dead)
                .containsExactly(redrive ? 901 : 1, 2);
    }

    @Test
    void discardKeepsALetterThatIsRedrivenMeanwhile() {
        start(Records.VERSION, 500);
        long last = queue.offerAndFail(Duration.ZERO, "Timeout");
        CompletableFuture<Long> discarded = clear(false, "", queue.seen());
        cluster.node(2).callbacksBlocked = true;
        cluster.run();
        var other = cluster.zab(3).queue("mails", Codec.strings(), QueueOptions.inherited());
        assertThat(cluster.await(other.redrive(last))).isTrue();
        cluster.node(2).callbacksBlocked = false;

        assertThat(cluster.await(discarded)).isEqualTo(500);
        assertThat(queue.take().id()).isEqualTo(last);
    }

    @Test
    void batchKeepsALetterThatDiedAfterTheList() {
        start(5, 0);
        long id = queue.offer();
        Delivery<String> leased = queue.take();
        long seen = queue.seen();
        queue.fail(leased, Duration.ZERO, "Timeout");

        var batch = new RetryCommand.ClearDead("mails", false, seen, List.of(id));
        assertThat(cluster.await(queue.node.process().submit(null, batch, Long.class::cast)))
                .isZero();
    }

    @Test
    void lettersOfVersion4KeepTheirCausesAndAreClearedAcrossTheUpgrade() {
        start(4, 600);
        long seen = queue.seen();
        cluster.completeUpgrade();
        queue.offerAndFail(Duration.ZERO, "Timeout");

        assertThat(queue.rows("dead"))
                .hasSize(601)
                .allSatisfy(row -> assertThat(row)
                        .containsEntry("cause", "Timeout")
                        .containsEntry("frames", List.of(FailingQueue.FRAME)));
        assertThat(cluster.await(clear(true, "", seen))).isEqualTo(600);
        assertThat(queue.rows("messages")).allSatisfy(row -> assertThat(row).containsEntry("cause", ""));
    }

    @Test
    void recordsKeepTheirEncoding() {
        assertThat(List.of(new RetryCommand.RetryNow("q", 7), new RetryCommand.ClearDead("q", true, 9, List.of(7L))))
                .extracting(command -> HexFormat.of().formatHex(Records.encode(command)))
                .containsExactly(
                        "61000100000001710000000000000007",
                        "6100020000000171010000000000000009000000010000000000000007");
    }
}
