package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The owner of one withdrawable request, and an executor that runs only when the test says so. */
final class ScriptedGrant extends StageExecutor implements GrantListener {
    static final Object HOLD = "hold";

    final ZabFuture<Object> request = ZabFuture.withdrawable(this);
    volatile boolean givenBack;
    volatile boolean warned;
    Runnable onExpiry = () -> {};

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    ScriptedGrant() {
        request.setGrantListener(this);
    }

    /** Grants the request, but leaves its completion in the executor's queue. */
    void decide() {
        request.decideIfWanted(() -> {
            if (!request.offer(HOLD, () -> givenBack = true)) {
                decide();
            }
        });
    }

    void grant() {
        decide();
        runTasks();
    }

    void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    /** Ends the time in which the caller may return. */
    void expire() {
        runTasks();
        request.expireUnlessWanted();
        runTasks();
    }

    void assertKept() {
        expire();
        assertThat(givenBack).as("given back").isFalse();
        assertThat(request.getNow(null)).isEqualTo(HOLD);
    }

    void assertWithdrawn() {
        expire();
        assertThat(givenBack).as("given back").isTrue();
        assertThat(request.isCancelled()).as("cancelled").isTrue();
        assertThat(warned).as("warned").isFalse();
    }

    @Override
    public void onExpiredWait() {
        onExpiry.run();
    }

    @Override
    public void onAbandoned() {}

    @Override
    public void onGivenUpAfterGrant() {
        warned = true;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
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
        return "spare";
    }
}
