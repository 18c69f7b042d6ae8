package io.zab.recipes.internal.process;

import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Checks;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Holds operations back until a version of the mount is active, and asks for its activation meanwhile. The node itself
 * would hold all later records back behind such a record, including those that keep the session alive. All methods but
 * {@link #isOpen} and {@link #isHeld} run under the monitor.
 */
public final class VersionGate {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private record Waiting(Outbox.Waiter waiter, long untilNanos, boolean failsIfHeld) {}

    private final RecipeProcess process;
    private final int version;
    private final String release;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private volatile boolean polling;

    /** @param release the first release of zab that has the version */
    VersionGate(RecipeProcess process, int version, String release) {
        this.version = version;
        this.release = release;
        this.process = process;
    }

    /** Returns whether a record of this version may be proposed at once. Any thread. */
    public boolean isOpen() {
        return process.host().activeVersion() >= version && !polling;
    }

    /** Returns whether the version waits for an operator. Any thread. */
    public boolean isHeld() {
        return process.host().activeVersion() < version && process.host().heldUpgrade() != null;
    }

    /**
     * Calls the waiter with null once the version is active, possibly before this method returns. After the propose timeout
     * it gets an exception that names the nodes which hold the version back. Waiters are called in order.
     */
    public void whenOpen(Outbox.Waiter waiter) {
        enter(waiter, false);
    }

    /** Like {@link #whenOpen}, for a call of the application. It fails at once while the version waits for an operator. */
    public void whenOpenUnlessHeld(Outbox.Waiter waiter) {
        enter(waiter, true);
    }

    private void enter(Outbox.Waiter waiter, boolean failsIfHeld) {
        if (process.isClosed()) {
            waiter.done(process.closedException());
        } else if (isOpen()) {
            waiter.done(null);
        } else if (waiting.size() >= Limits.CLAIMS_PER_SESSION) {
            waiter.done(new OverloadedException("Not applied: " + waiting.size() + " operations already wait, because "
                    + process.host().describeInactiveVersion()));
        } else {
            waiting.add(new Waiting(
                    waiter,
                    process.scheduler().now() + Checks.nanos(process.settings().proposeTimeout()),
                    failsIfHeld));
            if (!polling) {
                polling = true;
                poll();
            }
        }
    }

    private void poll() {
        boolean active = process.host().activeVersion() >= version;
        long now = process.scheduler().now();
        while (!waiting.isEmpty() && (active || now - waiting.getFirst().untilNanos() >= 0)) {
            waiting.removeFirst()
                    .waiter()
                    .done(
                            active
                                    ? null
                                    : new DeadlinePassedException(
                                            explain(process.host().describeInactiveVersion())));
        }
        String hold = process.host().heldUpgrade();
        if (hold != null) {
            List<Waiting> calls = waiting.stream().filter(Waiting::failsIfHeld).toList();
            waiting.removeIf(Waiting::failsIfHeld);
            calls.forEach(call -> call.waiter().done(new NotAppliedException(explain(hold))));
        }
        polling = !waiting.isEmpty();
        if (polling) {
            process.host().requestVersion();
            process.scheduler().after(POLL_NANOS, this::poll);
        }
    }

    private String explain(String obstacle) {
        // A node that is not ready may not know the active version, so the release is not the cause.
        String feature = process.host().notReadyReason() == null
                ? "this feature of zab " + release + " is unavailable, because "
                : "";
        return "Not applied: " + feature + obstacle;
    }

    void failAll(RuntimeException failure) {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().waiter().done(failure);
        }
    }
}
