package io.zab.recipes.internal;

import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.client.Port;

/** Completes futures through a single-threaded test port's {@code dispatch}. */
public final class DispatchingStages extends StageExecutor {
    private final Port port;

    public DispatchingStages(Port port) {
        this.port = port;
    }

    @Override
    public void execute(Runnable completion) {
        port.dispatch(completion);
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
