package io.zab.spring.internal.method;

import io.zab.recipes.queue.QueueConsumer;
import java.util.List;

/** A bean that learns the consumers of the listener methods. It keeps Micrometer's optional types out of their start. */
interface ConsumerObserver {
    /** Receives all running consumers, which replace those of an earlier start. */
    void onStarted(List<QueueConsumer> consumers);
}
