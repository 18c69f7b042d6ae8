package io.zab.recipes.internal.format;

import io.zab.Tag;

/** A command's result, as snapshots and frames store it. */
public sealed interface Result {
    @Tag(1)
    record Flag(boolean flag) implements Result {}

    @Tag(2)
    record Count(long count) implements Result {}

    @Tag(3)
    record Refused(Refusal refusal) implements Result {}

    static Result of(Object result) {
        if (result instanceof Refusal refusal) {
            return new Refused(refusal);
        }
        return result instanceof Long count ? new Count(count) : new Flag(Boolean.TRUE.equals(result));
    }

    default Object value() {
        if (this instanceof Refused refused) {
            return refused.refusal();
        }
        return this instanceof Count count ? (Object) count.count() : (Object) ((Flag) this).flag();
    }
}
