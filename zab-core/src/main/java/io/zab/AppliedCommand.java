package io.zab;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a {@link Mount}'s command that this node has applied.
 *
 * @param zxid the command's position in the total order. Pass it to {@link Mount#readAtLeast} on any node
 * @param result what this node's state machine returned for the command
 * @param <R> the type of the result
 */
public record AppliedCommand<R extends @Nullable Object>(Zxid zxid, R result) {}
