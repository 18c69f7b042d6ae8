package io.zab.testkit.history;

import org.jspecify.annotations.Nullable;

/**
 * The specification that histories are checked against: how one key behaves when operations run one at a time.
 *
 * <p>All methods must be pure functions. States and inputs must implement {@code equals} and {@code hashCode} by value,
 * because the checker memoizes them. States, inputs and outputs should have a readable {@code toString} for reports.
 *
 * @param <S> the immutable state of one key. It must be able to represent uncertainty, such as the version of a write
 *     that got no response.
 * @param <I> the request type
 * @param <O> the response type
 */
public interface SequentialModel<S, I, O> {
    /** Returns the state before the first operation. */
    S initial();

    /**
     * Applies an operation whose response is known.
     *
     * @param state the state before the operation
     * @param input the request
     * @param output the response
     * @return the next state, or null if this response is impossible in {@code state}
     */
    @Nullable
    S step(S state, I input, O output);

    /**
     * Applies an operation whose response is unknown.
     *
     * @param state the state before the operation
     * @param input the request
     * @return the next state; {@code state} or null if the operation would change nothing
     */
    @Nullable
    S stepUnseen(S state, I input);

    /**
     * Returns whether an operation with this response leaves every state unchanged, as a read or a rejected write does.
     * Overriding this makes checks faster and counterexamples shorter.
     *
     * @param input the request
     * @param output the response
     * @return false by default
     */
    default boolean changesNothing(I input, O output) {
        return false;
    }

    /**
     * Returns whether a response is impossible in {@code state} and in every later state, for example because it names
     * an outdated version. Overriding this makes checks much faster when many operations overlap.
     *
     * @param state the current state
     * @param input the request
     * @param output the response
     * @return false by default
     */
    default boolean tooLate(S state, I input, O output) {
        return false;
    }
}
