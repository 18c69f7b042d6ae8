package example.shards;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs a blocking step for many groups at the same time. */
final class Parallel {
    private Parallel() {}

    /** Returns when all steps have ended, and then throws a {@code CompletionException} if one has failed. */
    static <T> void forEach(Collection<T> items, Consumer<T> step) {
        CompletableFuture.allOf(items.stream()
                        .map(item ->
                                CompletableFuture.runAsync(() -> step.accept(item), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
