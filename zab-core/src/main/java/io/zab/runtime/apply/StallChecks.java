package io.zab.runtime.apply;

import io.zab.Zxid;
import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.StallClock;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.request.Callbacks;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * Notices a state machine, callback or disk that makes no progress. Such a node still answers heartbeats, so it would
 * otherwise look healthy. Work that is slow but finishes its steps is not stalled. Protocol thread.
 */
public final class StallChecks {

    /** A multiple of the disk stall limit, so that a node with a slow but working disk stays ready. */
    private static final int DISK_MULTIPLIER = 5;

    private final ApplyProgress progress;
    private final StallClock apply;
    private final StallClock callback;
    private final StallClock disk;
    private final BiConsumer<String, String> warnings;

    /** @param warnings receives the kind and the text of each stall, once */
    public StallChecks(
            ApplyProgress progress,
            Duration applyStall,
            Duration diskStall,
            Duration heartbeat,
            BiConsumer<String, String> warnings) {
        long gap = heartbeat.toNanos();
        this.progress = progress;
        this.apply = new StallClock(applyStall.toNanos(), gap);
        this.callback = new StallClock(applyStall.toNanos(), gap);
        this.disk = new StallClock(DISK_MULTIPLIER * diskStall.toNanos(), gap);
        this.warnings = warnings;
    }

    /** Returns for how long the state machine's call has been running; 0 if it began since the last check. */
    public long measure(long now) {
        Thread thread = progress.busyThread();
        if (apply.advance(thread != null, progress.steps(), now) && thread != null) {
            warnings.accept(
                    "apply stall",
                    describeApply() + ". A leader transfers leadership if another node is healthy. The apply thread is"
                            + BlockedCalls.stackOf(thread));
        }
        return apply.nanos();
    }

    private String describeApply() {
        Zxid running = progress.running();
        return "state machine stalled: one call has not returned for " + apply.nanos() / 1_000_000 + " ms"
                + (running == null ? "" : " in transaction " + running)
                + ", so this node applies no transactions and runs no reads";
    }

    /** Warns about a listener or stage that holds up all later callbacks. */
    public void checkCallbacks(Callbacks callbacks, long now) {
        Thread thread = callbacks.runner();
        if (callback.advance(thread != null, callbacks.stages().progress(), now) && thread != null) {
            warnings.accept(
                    "callback stall",
                    "callback blocked: a listener or a future's stage has not returned for "
                            + callback.nanos() / 1_000_000
                            + " ms, so this node's listeners get no further events, such as"
                            + " onNotLeading. Move long work to a thread of your own. "
                            + BlockedCalls.describe(thread));
        }
    }

    /** Returns the status to publish, marked as not ready if the state machine or the disk is stalled. */
    public PeerStatus check(PeerStatus status, long now) {
        boolean writing = status.ready() && status.durable().isBefore(status.last());
        disk.advance(writing, status.durable().value(), now);
        if (isStateMachineStalled()) {
            return status.unready(describeApply() + ". The log has the apply thread's stack");
        }
        return disk.isStalled()
                ? status.unready("disk stalled: no pending write completed in " + disk.nanos() / 1_000_000_000
                        + " s. This node does not contribute to quorums and is falling behind. Check the disk")
                : status;
    }

    /** Whether a call of the state machine has outlasted a check, and is not yet a stall. */
    public boolean isTimingApply() {
        return apply.nanos() > 0 && !apply.isStalled();
    }

    public boolean isStateMachineStalled() {
        return apply.isStalled();
    }

    public boolean isDiskStalled() {
        return disk.isStalled();
    }
}
