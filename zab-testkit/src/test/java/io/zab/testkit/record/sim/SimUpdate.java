package io.zab.testkit.record.sim;

import io.zab.record.update.Update;
import java.util.function.Consumer;

/** One call of {@code update}. It ends by the same rules as on a real node. */
final class SimUpdate implements Update<Store> {
    /** What the caller has learned. */
    enum End {
        ANSWERED,
        NOT_APPLIED,
        UNKNOWN
    }

    /** What a run has returned or thrown, with the salt that repeats it. */
    static final class Result extends RuntimeException {
        private static final long serialVersionUID = 1;

        final long salt;

        Result(long salt, String seen) {
            super(seen, null, false, false);
            this.salt = salt;
        }
    }

    final SimNode node;
    final long number;
    final Program program;
    final long runNanos;

    /** The latest revision that any node had applied at the call. */
    final int earliestRevision;

    private final long deadlineNanos;
    Runnable onRun = () -> {};
    Consumer<End> onEnd = _ -> {};

    /** Null while it is open. */
    End end;

    boolean sent;
    boolean parked;
    boolean applied;
    private long runs;

    SimUpdate(SimNode node, long number, Program program, long runNanos, long deadlineNanos, int earliestRevision) {
        this.node = node;
        this.number = number;
        this.program = program;
        this.runNanos = runNanos;
        this.deadlineNanos = deadlineNanos;
        this.earliestRevision = earliestRevision;
    }

    @Override
    public Object run(Store state) {
        node.onRun(this);
        onRun.run();
        long salt = runs++;
        try {
            return new Result(salt, program.run(state, salt));
        } catch (Program.Rejected e) {
            throw new Result(salt, e.getMessage());
        }
    }

    /** Ends it as a cancellation or its deadline does. */
    void abandon() {
        node.end(this, sent ? End.UNKNOWN : End.NOT_APPLIED);
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public boolean isOpen() {
        if (!sent && node.nanoTime() - deadlineNanos >= 0) {
            abandon();
        }
        return end == null;
    }

    @Override
    public boolean markSent() {
        sent = isOpen();
        return sent;
    }

    @Override
    public void markUnsent() {
        sent = false;
    }

    @Override
    public void markParked(int version) {
        parked = true;
    }

    @Override
    public String toString() {
        return "update " + number + " of node " + node.id();
    }
}
