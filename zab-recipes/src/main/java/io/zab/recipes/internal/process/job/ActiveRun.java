package io.zab.recipes.internal.process.job;

import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.job.JobRun;
import java.time.Instant;

/** A run that this process has claimed. */
record ActiveRun(String name, JobRow.Run row, Lease lease, SessionHold hold) implements JobRun {
    ActiveRun named(String localName) {
        return new ActiveRun(localName, row, lease, hold);
    }

    @Override
    public Instant scheduledTime() {
        return Instant.ofEpochMilli(row.occurrence());
    }

    @Override
    public boolean isTriggered() {
        return row.triggered();
    }

    @Override
    public int attempt() {
        return row.attempt();
    }

    @Override
    public String toString() {
        return "the run of " + JobRow.named(name) + " for " + scheduledTime();
    }
}
