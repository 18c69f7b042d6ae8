package io.zab.recipes.internal.process.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.VersionGate;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueRecordsTest {
    /** The codes of the queues' parts. */
    private static final Set<Byte> CODES = Set.of((byte) 3, (byte) 19, (byte) 35, (byte) 67, (byte) 91);

    /** The operations are an offer, a take, its nack, a consumer's take and its handler's failure. */
    @ParameterizedTest
    @CsvSource({
        "defaults, 19:Offer 19:Take 3:Nack 35:ConsumerTake 91:FailWithFrames",
        "limited, 19:Offer 67:Take 67:Begin 3:Nack 67:Take 67:Begin 91:FailWithFrames",
        "inherited, 19:Offer 19:Take 3:Nack 35:ConsumerTake 91:FailWithFrames",
    })
    void eachOptionKeepsTheRecordsOfThePreviousRelease(String kind, String expected) {
        ScriptedCluster cluster = ScriptedCluster.atVersion(VersionGate.PREVIOUS_RELEASE);
        QueueOptions options = switch (kind) {
            case "limited" -> QueueOptions.defaults().maxAttempts(5);
            case "inherited" -> QueueOptions.inherited();
            default -> QueueOptions.defaults();
        };
        WorkQueue<String> queue = cluster.zab(2).queue("q", Codec.strings(), options);

        cluster.await(queue.offer("a"));
        cluster.await(cluster.await(queue.take(Duration.ofMinutes(1), Duration.ZERO))
                .orElseThrow()
                .nack(Duration.ZERO));
        queue.consume(1, ConsumerOptions.defaults().executor(cluster.node(2)::dispatch), _ -> {
            throw new IllegalStateException("fails");
        });
        cluster.run();

        String[] records = expected.split(" ");
        assertThat(cluster.records().stream()
                        .filter(record -> CODES.contains(record[0]))
                        .map(record -> record[0] + ":"
                                + Records.decode(record).getClass().getSimpleName()))
                .startsWith(records);
    }
}
