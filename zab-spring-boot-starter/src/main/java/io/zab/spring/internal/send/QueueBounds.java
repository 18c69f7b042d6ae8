package io.zab.spring.internal.send;

import io.zab.recipes.queue.QueueOptions;
import java.util.Map;

/** The bounds in {@code zab.queues}. A queue of another namespace is named like {@code mail:orders}. */
public record QueueBounds(Map<String, QueueOptions> byName) {
    public QueueOptions of(String name, QueueOptions fallback) {
        return byName.getOrDefault(name, fallback);
    }
}
