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
 * would hold all later records back behind such a record, including those that keep the session alive. A method runs under the
 * monitor, unless it allows any thread.
 *
 * <p>A process writes only the records of this release and the previous one. One gate therefore stands for all versions up to
 * {@link #PREVIOUS_RELEASE}, and is closed only in a cluster with older data whose upgrade is not finished.
 */
public final class VersionGate {
    /** The mount version of the previous release. */
    public static final int PREVIOUS_RELEASE = 9;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private record Waiting(Outbox.Waiter waiter, long untilNanos) {}

    private final RecipeProcess process;
    private final int version;
    private final String need;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private volatile boolean polling;

    /** @param need what an error says of a call that cannot pass */
    VersionGate(RecipeProcess process, int version, String need) {
        this.version = version;
        this.need = need;
        this.process = process;
    }

    /** Returns whether a record of this version may be proposed at once. Any thread. */
    public boolean isOpen() {
        return isActive() && !polling;
    }

    /**
     * Like {@link #isOpen}, even if operations still wait. A starting process assumes the previous release, so that its host
     * keeps the first calls in order. Any thread.
     */
    boolean isActive() {
        return process.host().activeVersion() >= version
                || (version == PREVIOUS_RELEASE && process.host().isLearningVersion());
    }

    /** Returns whether the version waits for an operator. Any thread. */
    public boolean isHeld() {
        return !isActive() && process.host().heldUpgrade() != null;
    }

    /** Returns why a record of this version must wait. Any thread. */
    public String describeClosed() {
        return need + process.host().describeInactiveVersion();
    }

    /**
     * Calls the waiter with null once the version is active, possibly before this method returns. After the propose timeout
     * it gets an exception that names the nodes which hold the version back, and at once if the version waits for an operator.
     * Waiters are called in order.
     */
    public void whenOpen(Outbox.Waiter waiter) {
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
                    process.scheduler().now() + Checks.nanos(process.settings().proposeTimeout())));
            if (!polling) {
                polling = true;
                poll();
            }
        }
    }

    private void poll() {
        boolean active = isActive();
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
            List<Waiting> calls = List.copyOf(waiting);
            waiting.clear();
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
        return "Not applied: " + (process.host().notReadyReason() == null ? need : "") + obstacle;
    }

    void failAll(RuntimeException failure) {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().waiter().done(failure);
        }
    }
}
