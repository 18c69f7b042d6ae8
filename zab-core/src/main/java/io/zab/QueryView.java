package io.zab;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A fixed view of a state and the long read to run on it, for {@link Mount#query}. It runs beside {@code apply}, so it must be
 * immutable, a copy, or a database's read transaction. The node neither restores nor closes the state until the view is released.
 *
 * @param <T> the type of the result, which must stay valid after {@link #release}
 */
@FunctionalInterface
public interface QueryView<T extends @Nullable Object> {
    /** The number of views that a node has open at most. A pool of this many connections is never exhausted by queries. */
    int OPEN_MAX = 16;

    /**
     * Fixes a view on the apply thread.
     *
     * @param <S> the type of the state machine
     * @param <T> the type of the result
     */
    @FunctionalInterface
    interface Opener<S, T extends @Nullable Object> {
        /** Returns a view at once, without changing the state. If it throws, it must release what it has acquired. */
        QueryView<T> open(S state) throws Exception;
    }

    /**
     * Computes the result. It is called at most once, and an exception fails only this query.
     *
     * @param cancelled becomes true after the deadline, a cancellation, or when the node restores or closes. Poll it in a loop or in
     *     the database's progress handler, and then return or throw anything: the outcome is discarded. It takes the place of an
     *     interrupt, which would close any {@code FileChannel} that the view shares with the database. Only {@link ZabNode#close}
     *     interrupts a view that ignores its cancellation, after 4 s
     */
    T run(BooleanSupplier cancelled) throws Exception;

    /** Releases the view. It is called exactly once, after {@link #run} or without it, and never on the apply thread. */
    default void release() throws Exception {}
}
