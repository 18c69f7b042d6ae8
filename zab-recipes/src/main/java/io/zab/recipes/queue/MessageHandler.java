package io.zab.recipes.queue;

/**
 * Processes the messages of a {@link QueueConsumer}. Several threads call it at once, up to the consumer's concurrency.
 *
 * @param <T> the type of the messages
 */
@FunctionalInterface
public interface MessageHandler<T> {
    /**
     * Processes one message. Returning acknowledges it, and throwing has it delivered again after a back-off. If the
     * handler calls {@link Delivery#ack} or {@link Delivery#nack} itself, its first such call decides instead.
     *
     * <p>The thread is interrupted if the delivery is lost, the node closes or a timeout of the {@link ConsumerOptions}
     * passes. Returning then does not acknowledge the message, because the work may be incomplete.
     */
    void handle(Delivery<T> delivery) throws Exception;
}
