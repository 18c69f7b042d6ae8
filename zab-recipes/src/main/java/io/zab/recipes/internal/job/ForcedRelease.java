package io.zab.recipes.internal.job;

import io.zab.OutcomeUnknownException;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.client.RecipeHost;
import io.zab.recipes.internal.state.Checks;
import java.util.concurrent.TimeUnit;

/** A committed revocation whose caller waits for the run to end. All methods run under the client's monitor. */
final class ForcedRelease {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Jobs jobs;
    private final RecipeClient client;
    private final String name;
    private final long token;
    private final RecipeHost.Completion completion;
    private final long deadline;

    private ForcedRelease(Jobs jobs, String name, long token, RecipeHost.Completion completion) {
        this.jobs = jobs;
        this.client = jobs.client;
        this.name = name;
        this.token = token;
        this.completion = completion;
        this.deadline = client.scheduler().now()
                + (jobs.state.isInProgress(name, token) ? jobs.state.expiryNanos(name) : 0)
                + Checks.nanos(client.settings().proposeTimeout());
    }

    static void await(Jobs jobs, String name, long token, RecipeHost.Completion completion) {
        ForcedRelease release = new ForcedRelease(jobs, name, token, completion);
        jobs.releases.add(release);
        release.poll();
    }

    void poll() {
        boolean ended = !jobs.state.isInProgress(name, token);
        if (!ended && !client.isClosed() && client.scheduler().now() < deadline) {
            client.scheduler().after(POLL_NANOS, this::poll);
        } else if (jobs.releases.remove(this)) {
            completion.complete(ended ? true : null, ended ? null : notEnded());
        }
    }

    private OutcomeUnknownException notEnded() {
        return new OutcomeUnknownException("The forced release of " + JobState.named(name)
                + " is committed, but this node " + (client.isClosed() ? "closed" : "timed out")
                + " before the run had ended. Repeat the call with the same token to wait for that");
    }
}
