package io.zab.recipes.internal;

import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.process.Platform;

/** Completes futures through a single-threaded test host's {@code dispatch}. */
public final class DispatchingStages extends StageExecutor {
    private final Platform host;

    public DispatchingStages(Platform host) {
        this.host = host;
    }

    @Override
    public void execute(Runnable completion) {
        host.dispatch(completion);
    }

    @Override
    protected boolean isOrdered() {
        return false;
    }

    @Override
    protected boolean isOccupiedByCaller() {
        return false;
    }

    @Override
    protected String spareThreadName() {
        return "test-spare";
    }
}
