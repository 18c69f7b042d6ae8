package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.job.VoterClock;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Takes the voters' time from a client's server. That writes nothing, so it asks often. */
final class ServerClock extends VoterClock {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    ServerClock(RecipeProcess process, Runnable onChange) {
        super(process, onChange);
    }

    @Override
    protected void begin(long id) {
        long began = steadyMillis();
        process.views().fetch(new Query.Time(), (result, _) -> {
            if (!isMeasuring(id)) {
                return;
            }
            if (result instanceof Answer answer && !answer.isEmpty()) {
                long now = steadyMillis();
                adopt(List.of(new Sample(bounded(answer.amount()) - now, now - began)), 1);
                remeasureSoon();
            } else {
                process.scheduler().after(RETRY_NANOS, () -> begin(id));
            }
        });
    }
}
