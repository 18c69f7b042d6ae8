package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.Scheduler;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client's command, query or barrier. It completes once, possibly at its deadline. */
final class Request {
    final byte[] bytes;
    private RecipeHost.@Nullable Completion completion;
    private Scheduler.@Nullable Alarm alarm;

    Request(byte[] bytes, RecipeHost.Completion completion) {
        this.bytes = bytes;
        this.completion = completion;
    }

    void expireAfter(Scheduler scheduler, Duration deadline, Supplier<RuntimeException> onExpiry) {
        if (deadline.compareTo(RecipeHost.NEVER) < 0) {
            alarm = scheduler.after(deadline.toNanos(), () -> complete(null, onExpiry.get()));
        }
    }

    boolean hasDeadline() {
        return alarm != null;
    }

    boolean isDone() {
        return completion == null;
    }

    void complete(@Nullable Object result, @Nullable Throwable failure) {
        RecipeHost.Completion pending = completion;
        completion = null;
        if (alarm != null) {
            alarm.cancel();
        }
        if (pending != null) {
            pending.complete(result, failure);
        }
    }
}
