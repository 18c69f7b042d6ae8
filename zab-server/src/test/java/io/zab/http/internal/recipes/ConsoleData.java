package io.zab.http.internal.recipes;

import io.zab.Codec;
import io.zab.http.internal.http.RawClient;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Fills a cluster with what an operator would look at. */
public final class ConsoleData {
    private ConsoleData() {}

    /** Makes a dead letter of each value. */
    public static <T> WorkQueue<T> bury(Coordination zab, String name, Codec<T> codec, List<T> values, String cause)
            throws Exception {
        RawClient.await("mount version 3", () -> zab.mount().activeVersion() >= 3);
        WorkQueue<T> queue =
                zab.queue(name, codec, QueueOptions.defaults().maxAttempts(1).maxMessages(20_000));
        for (int from = 0; from < values.size(); from += 250) {
            List<T> batch = values.subList(from, Math.min(values.size(), from + 250));
            all(batch, queue::offer);
            var taken = all(batch, _ -> queue.take(Duration.ofHours(1), ServedCluster.DEADLINE));
            all(taken, delivery -> delivery.orElseThrow().nack(Duration.ZERO, cause));
        }
        return queue;
    }

    private static <T, R> List<R> all(List<T> inputs, Function<T, CompletableFuture<R>> call) {
        return inputs.stream().map(call).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }
}
