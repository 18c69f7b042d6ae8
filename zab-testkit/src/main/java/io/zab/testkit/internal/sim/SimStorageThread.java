package io.zab.testkit.internal.sim;

import io.zab.storage.Background;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Simulates the thread that does a store's housekeeping. Each step is an event, so appends and faults come between. */
final class SimStorageThread implements Background {
    private final Environment environment;
    private @Nullable SimProcess process;
    private @Nullable Steps running;

    SimStorageThread(Environment environment) {
        this.environment = environment;
    }

    void attach(SimProcess owner) {
        process = owner;
    }

    @Override
    public void start(Steps steps) {
        running = steps;
        scheduleStep(Objects.requireNonNull(process), steps);
    }

    private void scheduleStep(SimProcess owner, Steps steps) {
        environment.schedule(
                owner,
                Environment.Work.LOG_SYNC,
                () -> owner.onDisk(() -> {
                    if (steps.runNext()) {
                        scheduleStep(owner, steps);
                    }
                }));
    }

    /** Runs all queued steps now. */
    void finish() throws IOException {
        if (running != null) {
            running.runAll();
        }
    }
}
