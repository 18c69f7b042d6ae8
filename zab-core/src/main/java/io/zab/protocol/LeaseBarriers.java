package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.LogRecord;
import io.zab.message.Message;
import io.zab.message.RecordKind;
import io.zab.message.StoreOp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Decides how much of the log a lease renewal must wait for. A <em>threat</em> is a record after which the cluster may take
 * something from this process. Records are inspected as they are appended, because the application gets only a window of them.
 * The runtime and the simulator drive this class on the protocol thread.
 *
 * <p>Invariant: every threat in the log or its snapshot is in {@link #threats}, or at or before {@link #uninspected}. So no threat
 * lies between the position that a renewal waits for and its read index.
 *
 * @param <R> the type that represents a renewal, whose deadline is one lease after its start
 */
public final class LeaseBarriers<R extends ReadRequest> {
    static final int ENTRIES_MAX = 1024;

    private record Confirmed<R>(R renewal, Zxid point) {}

    /** The leader had applied at most {@code position} one lease before {@code dueAt}. */
    private record Target(long dueAt, Zxid position) {}

    private final Predicate<LogRecord> isThreat;
    private final TreeSet<Zxid> threats = new TreeSet<>();
    private final List<Confirmed<R>> waiting = new ArrayList<>();
    private Zxid uninspected;

    // Safety needs none of the rest. It ends the lease of a node that falls ever further behind, and would block its
    // locks.
    private final List<Target> targets = new ArrayList<>();
    private Zxid overdue = Zxid.NONE;
    private final long heartbeatNanos;
    private final Set<PeerId> reportedTo = new TreeSet<>();
    private long reportsBegan;

    /** Starts with a recovered log that ends at {@code recovered}. */
    public LeaseBarriers(Zxid recovered, Predicate<LogRecord> isThreat, Duration heartbeat) {
        this.uninspected = recovered;
        this.isThreat = isThreat;
        this.heartbeatNanos = heartbeat.toNanos();
    }

    public void onStore(StoreOp op) {
        switch (op) {
            case StoreOp.Append append -> append.batch().forEach(this::inspect);
            case StoreOp.InstallSnapshot install -> {
                threats.clear();
                uninspected = install.header().zxid();
            }
            case StoreOp.Truncate truncate -> {
                threats.tailSet(truncate.to(), false).clear();
                uninspected = Zxid.min(uninspected, truncate.to());
            }
            case StoreOp.SavePromise _, StoreOp.ReceiveChunk _, StoreOp.PublishSnapshot _, StoreOp.Condemn _ -> {}
        }
    }

    private void inspect(LogRecord record) {
        if (record.kind() == RecordKind.TRANSACTION && isThreat.test(record)) {
            threats.add(record.zxid());
            if (threats.size() > ENTRIES_MAX) {
                uninspected = threats.first();
                threats.remove(uninspected);
            }
        }
    }

    /** Adds a renewal whose read index the leader has confirmed. */
    public void add(R renewal, Zxid point) {
        waiting.add(new Confirmed<>(renewal, point));
        if (targets.size() < ENTRIES_MAX) {
            targets.add(new Target(renewal.deadlineNanos(), point));
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Passes on each renewal whose read index is committed here, with the position that must be applied first. An expired renewal
     * keeps its read index.
     */
    public void release(Zxid committed, long now, BiConsumer<R, Zxid> applyThread) {
        for (Target target : targets) {
            overdue = now - target.dueAt >= 0 ? Zxid.max(overdue, target.position) : overdue;
        }
        targets.removeIf(target -> now - target.dueAt >= 0);
        for (Iterator<Confirmed<R>> each = waiting.iterator(); each.hasNext(); ) {
            Confirmed<R> next = each.next();
            boolean inspected = !next.point.isAfter(committed);
            if (inspected || now - next.renewal.deadlineNanos() >= 0) {
                each.remove();
                applyThread.accept(next.renewal, inspected ? lower(next.point) : next.point);
            }
        }
    }

    private Zxid lower(Zxid point) {
        Zxid threat = Objects.requireNonNullElse(threats.floor(point), uninspected);
        return Zxid.min(point, Zxid.max(threat, overdue));
    }

    /** Notes the position of the leader, which may be this peer. Without a report, it counts as having applied each read index. */
    public void onLeaderApplied(Zxid position) {
        overdue = Zxid.min(overdue, position);
        targets.replaceAll(target -> new Target(target.dueAt, Zxid.min(target.position, position)));
    }

    /** Returns whether a leader that sends this reply must also report its position. A peer gets one report per heartbeat. */
    public boolean takeReport(PeerId to, Message.ReadIndexReply reply, Zxid applied, long now) {
        if (!applied.isBefore(reply.point())) {
            return false;
        }
        if (reportedTo.isEmpty() || now - reportsBegan >= heartbeatNanos) {
            reportedTo.clear();
            reportsBegan = now;
        }
        return reportedTo.add(to);
    }
}
