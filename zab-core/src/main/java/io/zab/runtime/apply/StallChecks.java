package io.zab.runtime.apply;

import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.StallClock;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.request.Callbacks;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * Notices a state machine, export, callback or disk that makes no progress. Such a node still answers heartbeats, so it would
 * otherwise look healthy. Work that is slow but finishes its steps is not stalled. Protocol thread.
 */
public final class StallChecks {
    /** A database may sort or scan for minutes before it yields a row. */
    static final Duration EXPORT_LIMIT = Duration.ofMinutes(10);

    /** A multiple of the disk stall limit, so that a node with a slow but working disk stays ready. */
    private static final int DISK_MULTIPLIER = 5;

    private record Watch(ApplyProgress progress, StallClock clock, String thread, String symptom, String effect) {
        String describe() {
            return "state machine stalled: " + symptom + " for " + clock.nanos() / 1_000_000 + " ms, so this node "
                    + effect;
        }
    }

    private final Watch apply;
    private final Watch export;
    private final StallClock callback;
    private final StallClock disk;
    private final BiConsumer<String, String> warnings;

    /** @param warnings receives the kind and the text of each stall, once */
    public StallChecks(
            ApplyProgress progress,
            ApplyProgress exportProgress,
            Duration applyStall,
            Duration diskStall,
            Duration heartbeat,
            BiConsumer<String, String> warnings) {
        long gap = heartbeat.toNanos();
        this.apply = new Watch(
                progress,
                new StallClock(applyStall.toNanos(), gap),
                "apply",
                "one call has not returned",
                "applies no transactions and runs no reads");
        this.export = new Watch(
                exportProgress,
                new StallClock(EXPORT_LIMIT.toNanos(), gap),
                "snapshot",
                "writeTo has added nothing to a full copy",
                "sends no copy and takes no checkpoints");
        this.callback = new StallClock(applyStall.toNanos(), gap);
        this.disk = new StallClock(DISK_MULTIPLIER * diskStall.toNanos(), gap);
        this.warnings = warnings;
    }

    /** Returns for how long the state machine's call has been running; 0 if it began since the last check. An export counts once stalled. */
    public long measure(long now) {
        advance(apply, now);
        advance(export, now);
        return Math.max(apply.clock.nanos(), export.clock.isStalled() ? export.clock.nanos() : 0);
    }

    private void advance(Watch watch, long now) {
        Thread thread = watch.progress.busyThread();
        if (watch.clock.advance(thread != null, watch.progress.steps(), now) && thread != null) {
            warnings.accept(
                    "apply stall",
                    watch.describe() + ". A leader transfers leadership if another node is healthy. The " + watch.thread
                            + " thread is" + BlockedCalls.stackOf(thread));
        }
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
            Watch watch = apply.clock.isStalled() ? apply : export;
            return status.unready(watch.describe() + ". The log has the " + watch.thread + " thread's stack");
        }
        return disk.isStalled()
                ? status.unready("disk stalled: no pending write completed in " + disk.nanos() / 1_000_000_000
                        + " s. This node does not contribute to quorums and is falling behind. Check the disk")
                : status;
    }

    public boolean isStateMachineStalled() {
        return apply.clock.isStalled() || export.clock.isStalled();
    }

    public boolean isDiskStalled() {
        return disk.isStalled();
    }
}
