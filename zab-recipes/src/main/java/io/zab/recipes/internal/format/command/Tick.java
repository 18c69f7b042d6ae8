package io.zab.recipes.internal.format.command;

/**
 * Advances cluster time.
 *
 * @param epoch the epoch of the leader that read its clock; the tick counts only if it is committed in that epoch
 * @param time the cluster time
 * @param seen the zxid that the leader had applied before it read its clock
 */
public record Tick(long epoch, long time, long seen) implements Command {}
