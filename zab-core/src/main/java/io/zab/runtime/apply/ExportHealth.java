package io.zab.runtime.apply;

import io.zab.Timeouts;
import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.StallClock;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.Nanos;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Notices that a node cannot write a full copy of its database (rule D9). The node stays ready. Protocol thread. */
public final class ExportHealth {
    /** In follower timeouts. A view that is only slow goes on, and doubles the limit. */
    static final int STALL_TIMEOUTS = 30;

    private static final int DOUBLINGS_MAX = 5;
    private static final String ROWS_DIFFER =
            "this node's rows differed from those of a majority in a scan, so it sends a full copy"
                    + " only if no other voter can. Repair it, or finish the rollout";

    private final ViewJobs jobs;
    private final NodeStore files;
    private final LongSupplier databaseBytes;
    private final NodeScope scope;
    private final Timeouts timeouts;
    private StallClock clock;
    private int doublings;
    private boolean lackedSpace;

    public ExportHealth(
            ViewJobs jobs, NodeStore files, LongSupplier databaseBytes, Timeouts timeouts, NodeScope scope) {
        this.jobs = jobs;
        this.files = files;
        this.databaseBytes = databaseBytes;
        this.scope = scope;
        this.timeouts = timeouts;
        this.clock = newClock();
    }

    private StallClock newClock() {
        return new StallClock(
                Nanos.of(timeouts.followerTimeout().multipliedBy((long) STALL_TIMEOUTS << doublings)),
                timeouts.heartbeat().toNanos());
    }

    /** Publishes any problem. Returns why an export fails or hangs, or null. */
    public @Nullable String check(boolean rowsDiffer, long now) {
        List<Thread> threads = jobs.threads();
        boolean wasStalled = clock.isStalled();
        if (clock.advance(!threads.isEmpty(), jobs.steps.get(), now)) {
            scope.log()
                    .warnRateLimited("view stall", describeStall() + ". " + BlockedCalls.describe(threads.getFirst()));
        } else if (wasStalled && !clock.isStalled()) {
            // The view was only slow. With a fixed limit, each leader would give way again before its copy is ready.
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
            clock = newClock();
        }
        String problem =
                clock.isStalled() ? describeStall() : files.store().exports().failure();
        scope.board().publishCopyProblem(problem != null ? problem : rowsDiffer ? ROWS_DIFFER : checkSpace());
        return problem;
    }

    private String describeStall() {
        return "sync or writeTo has made no progress for " + clock.nanos() / 1_000_000_000
                + " s, so this node sends no full copy and takes no checkpoints";
    }

    /** This only warns, because a copy may be much smaller than the database's files. An observer sends none. */
    private @Nullable String checkSpace() {
        long needed = databaseBytes.getAsLong();
        long free = files.space().latest().usableBytes() - files.space().exportReserveBytes();
        boolean warned = lackedSpace;
        lackedSpace = needed > free
                && !scope.board().isObserver()
                && !files.store().exports().hasFile();
        if (!lackedSpace) {
            return null;
        }
        String text = "a full copy for a new node may not fit: the database has " + (needed >> 20)
                + " MiB, and the disk has " + (free >> 20) + " MiB for it. Add disk space";
        if (!warned) {
            scope.log().warnRateLimited("copy space", text);
        }
        return text;
    }
}
