package io.zab.recipes.queue;

/**
 * The deliveries of one consumer, by outcome.
 *
 * @param active being handled now
 * @param succeeded the handler returned, or acknowledged the message itself
 * @param failed the handler threw, timed out, or returned the message itself
 * @param undecodable the codec could not decode the message
 * @param interrupted the delivery was lost, or the consumer or node closed, before the handler finished
 */
public record ConsumerStats(int active, long succeeded, long failed, long undecodable, long interrupted) {}
