package io.zab.recipes.internal.format;

import io.zab.Tag;

/** What a command's proposer learns. Snapshots and frames store it. */
public sealed interface Result permits Result.Flag, Result.Count, Refusal {
    Result TRUE = new Flag(true);
    Result FALSE = new Flag(false);

    @Tag(1)
    record Flag(boolean flag) implements Result {}

    @Tag(2)
    record Count(long count) implements Result {}

    static Result of(boolean flag) {
        return flag ? TRUE : FALSE;
    }

    static Result of(long count) {
        return new Count(count);
    }

    /** Returns what a completion receives: a {@code Boolean}, a {@code Long} or a {@link Refusal}. */
    static Object unwrap(Result result) {
        return switch (result) {
            case Flag(boolean flag) -> flag;
            case Count(long count) -> count;
            case Refusal refusal -> refusal;
        };
    }

    /** Reverses {@link #unwrap}. */
    static Result wrap(Object value) {
        if (value instanceof Refusal refusal) {
            return refusal;
        }
        return value instanceof Long count ? of(count) : of(Boolean.TRUE.equals(value));
    }
}
