package io.zab.runtime.compare;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.CheckRecord.Compare;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Prepare;
import io.zab.protocol.control.CheckRecord.Prepared;
import io.zab.protocol.control.CheckRecord.Repair;
import io.zab.protocol.control.CheckRecord.Repaired;
import io.zab.protocol.control.CheckRecord.Reported;
import io.zab.runtime.apply.ApplyThread;
import io.zab.storage.RepairFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Acts on the {@link CheckRecord}s in the log, and takes this node out of service if a majority contradicts it. The
 * protocol thread takes the monitor, so it is never held during I/O or application code.
 */
public final class ReplicaChecks implements ApplyThread.Checks {
    /** How long to wait for a node that may be down or run an older version. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Received(PeerId from, CheckRecord record) {}

    private final CheckContext context;
    private final Digester digester;
    private final StateRepair repair;
    private final long everyTransactions;
    private final long everyBytes;
    private volatile boolean diverged;
    private volatile @Nullable ReplicaComparison latest;

    // Apply thread.
    private final List<Received> inBatch = new ArrayList<>();
    private final BooleanSupplier registered;
    private final Map<Integer, Zxid> storedAgreements;
    private boolean hasData;
    private long transactions;
    private long bytes;

    /** False while the node replays the records from before its start. It acts on none of them. */
    private boolean live;

    // Guarded by this.
    private final Schedule schedule = new Schedule(System.nanoTime());
    private final Map<PeerId, Prepared> prepared = new TreeMap<>();
    private final Map<PeerId, Repaired> repaired = new TreeMap<>();
    private final Set<PeerId> awaited = new TreeSet<>();
    private Round round = new Round(Zxid.NONE, false, Set.of());
    private long roundNanos;
    private boolean roundIsLive;
    private boolean unpublished;
    private boolean roundIsForced;
    private Zxid lastForced = Zxid.NONE;
    private List<PeerId> sound = List.of();

    /** @param registered whether this process's registration record has been applied */
    public ReplicaChecks(
            CheckContext context,
            StateRepair repair,
            BooleanSupplier registered,
            long everyTransactions,
            long everyBytes) {
        this.context = context;
        this.digester = new Digester(context);
        this.repair = repair;
        this.registered = registered;
        this.everyTransactions = everyTransactions;
        this.everyBytes = everyBytes;
        try {
            diverged = context.disk().exists(RepairFiles.MARKER);
            storedAgreements = RepairFiles.readAgreements(context.disk());
        } catch (IOException e) {
            throw new DataDirectoryException(context.disk().describe() + " cannot be read: " + e, e);
        }
        publishService();
    }

    // ---- Apply thread

    @Override
    public void onStart() {
        digester.hashEmptyStates();
    }

    @Override
    public void onTransaction(int size) {
        hasData = true;
        transactions++;
        bytes += size;
    }

    @Override
    public void onRecord(PeerId peer, CheckRecord record) {
        inBatch.add(new Received(peer, record));
    }

    @Override
    public synchronized void onRegistration(PeerId peer) {
        awaited.remove(peer);
        prepared.remove(peer);
        if (live && hasData && !voters().contains(peer)) {
            schedule.onObserverJoined();
        }
    }

    @Override
    public void onRestore() {
        hasData = true;
        live = false;
        checkLive();
    }

    private void checkLive() {
        if (!live && registered.getAsBoolean()) {
            live = true;
            synchronized (this) {
                roundIsLive = false;
                if (diverged || (hasData && !context.board().isObserver())) {
                    schedule.onDoubt();
                }
            }
        }
    }

    @Override
    public boolean afterBatch(Zxid position) {
        if (transactions >= everyTransactions || bytes >= everyBytes) {
            transactions = 0;
            bytes = 0;
            synchronized (this) {
                schedule.onSnapshotInterval();
            }
        }
        boolean replaced = false;
        for (Received each : inBatch) {
            if (each.record instanceof Repair request) {
                replaced = replaced || (live && onRepair(request, position));
            } else {
                onRecord(each.from, each.record, position);
            }
        }
        inBatch.clear();
        checkLive();
        return replaced;
    }

    private void onRecord(PeerId from, CheckRecord record, Zxid position) {
        if (record instanceof Compare compare) {
            if (beginRound(compare, position)) {
                report(position, compare);
            }
        } else if (record instanceof Reported report) {
            onReported(from, report);
            storeAgreements();
        } else {
            collect(from, record, position);
        }
    }

    private synchronized void collect(PeerId from, CheckRecord record, Zxid position) {
        if (record instanceof Prepare && live) {
            schedule.postpone(System.nanoTime());
            context.snapshots().postpone(2 * SILENCE_NANOS);
            context.send(new Prepared(position, context.snapshots().thread() != null));
        } else if (record instanceof Prepared reply) {
            prepared.put(from, reply);
        } else if (record instanceof Digest digest) {
            round.add(from, digest);
        } else if (record instanceof Repaired outcome) {
            repaired.put(from, outcome);
        }
    }

    private synchronized boolean beginRound(Compare compare, Zxid position) {
        if (compare.prepare().isBefore(round.position)) {
            return false;
        }
        if (unpublished) {
            publish();
        }
        round = round.next(position, compare.confirming(), voters());
        roundNanos = System.nanoTime();
        roundIsLive = live;
        roundIsForced = compare.forced();
        prepared.values().removeIf(reply -> reply.prepare().isBefore(compare.prepare()));
        awaited.clear();
        awaited.addAll(prepared.keySet());
        schedule.onRound();
        return live;
    }

    private void report(Zxid position, Compare compare) {
        context.snapshots().postpone(0);
        if (context.snapshots().thread() != null) {
            context.send(new Reported(position, -1, diverged));
            return;
        }
        long began = System.nanoTime();
        List<Supplier<@Nullable Digest>> tasks = digester.capture(position, compare.confirming(), this::votersAgreedAt);
        Reported end = new Reported(position, tasks.size(), diverged && !compare.forced());
        context.snapshots()
                .runInstead(
                        () -> {
                            for (Supplier<@Nullable Digest> task : tasks) {
                                Optional.ofNullable(task.get()).ifPresent(context::send);
                            }
                            synchronized (this) {
                                schedule.onHashed(System.nanoTime() - began);
                            }
                        },
                        () -> context.send(end));
    }

    private synchronized Zxid votersAgreedAt(int mount) {
        return Zxid.max(round.votersAgreedAt(mount), storedAgreements.getOrDefault(mount, Zxid.NONE));
    }

    private void storeAgreements() {
        Map<Integer, Zxid> before = new TreeMap<>(storedAgreements);
        synchronized (this) {
            if (roundIsLive) {
                round.unanimousMounts().forEach(mount -> storedAgreements.put(mount, round.position));
            }
        }
        if (!storedAgreements.equals(before) && context.users().enter()) {
            try {
                RepairFiles.writeAgreements(context.disk(), storedAgreements);
            } catch (IOException e) {
                context.log().warn("the position at which the replicas agreed could not be stored. Check the disk", e);
            } finally {
                context.users().leave();
            }
        }
    }

    private void onReported(PeerId from, Reported report) {
        String result;
        synchronized (this) {
            round.add(from, report);
            unpublished |= roundIsLive;
            if (!roundIsLive
                    || !context.board().peer().members().pendingVoters().isEmpty()
                    || !(diverged ? round.isCleared(context.self()) : round.isOutvoted(context.self()))) {
                return;
            }
            if (!diverged && !round.confirming) {
                schedule.onDoubt();
                return;
            }
            result = round.result(Set.of()).toString();
            diverged = !diverged;
            publishService();
        }
        if (diverged) {
            context.log()
                    .fatal("stopped serving: " + result + "; " + context.board().suspendedReason(), null);
        } else {
            context.log().info("serving again: " + result);
        }
        storeMarker(result);
    }

    private boolean onRepair(Repair request, Zxid position) {
        if (request.source().equals(context.self())) {
            repair.send(request, position);
        }
        if (!request.node().equals(context.self())) {
            return false;
        }
        context.board().publishSuspended("the node is copying the state of node " + request.source());
        String error = repair.receive(request);
        if (error.isEmpty()) {
            diverged = false;
            storeMarker("");
            onRestore();
        }
        publishService();
        context.send(new Repaired(position, error));
        return true;
    }

    private void publishService() {
        context.board()
                .publishSuspended(
                        diverged
                                ? "the state of this node differs from that of a majority of the voters. It still votes, but serves nothing until it is repaired with the repair command or ClusterAdmin.repair"
                                : null);
    }

    private void storeMarker(String reason) {
        if (!context.users().enter()) {
            return;
        }
        try {
            if (diverged) {
                RepairFiles.mark(context.disk(), reason);
            } else {
                RepairFiles.unmark(context.disk());
            }
        } catch (IOException e) {
            context.log().warn("the file " + RepairFiles.MARKER + " could not be updated. Check the disk", e);
        } finally {
            context.users().leave();
        }
    }

    // ---- Any thread

    private Set<PeerId> voters() {
        return context.board().peer().members().voters();
    }

    /** Publishes a finished round, and returns whether this node should start the next one. */
    synchronized boolean advance(PeerStatus status, long now) {
        if (unpublished) {
            awaited.removeIf(round::hasReported);
            if (now - roundNanos >= SILENCE_NANOS) {
                awaited.retainAll(context.connected());
            }
            // A node that hangs must not hide a difference between the others.
            if (awaited.isEmpty() || (now - roundNanos >= 10 * SILENCE_NANOS && round.hasReported(context.self()))) {
                publish();
            }
        }
        PeerMembers members = status.members();
        boolean alone = members.voters().size() + members.observers().size() < 2 && !diverged;
        boolean due = schedule.isDue(now, List.copyOf(members.voters()).indexOf(context.self()));
        if (due || !status.ready()) {
            schedule.postpone(now);
        }
        return due && status.ready() && !alone;
    }

    private void publish() {
        unpublished = false;
        ReplicaComparison before = latest;
        ReplicaComparison result = round.result(context.board().peer().members().observers());
        boolean differed = before != null && !before.differences().isEmpty();
        if (result.differences().isEmpty()) {
            if (differed) {
                context.log().info("replicas compared: " + result);
            }
        } else if (before == null || !before.differences().equals(result.differences())) {
            context.log()
                    .warn(
                            "replicas differ: " + result
                                    + ". Check that apply is deterministic and the same on all nodes, then repair the wrong ones",
                            null);
        }
        sound = round.soundNodes();
        if (roundIsForced && awaited.stream().allMatch(round::hasReported)) {
            lastForced = round.position;
        }
        latest = result;
    }

    synchronized boolean isSound(PeerId node) {
        return sound.contains(node);
    }

    /** Returns the position of the last forced round that no other round has cut short. */
    synchronized Zxid lastForced() {
        return lastForced;
    }

    @Nullable
    ReplicaComparison latest() {
        return latest;
    }

    synchronized boolean needsConfirmation() {
        return !diverged && round.isOutvoted(context.self());
    }

    /** Returns the nodes that have replied to this or a later {@link Prepare}, and whether each is busy. */
    synchronized Map<PeerId, Boolean> repliesTo(Zxid prepare) {
        return prepared.entrySet().stream()
                .filter(entry -> !entry.getValue().prepare().isBefore(prepare))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().busy()));
    }

    /** Returns the error of a repair, which is empty after a success, or null if it has not ended. */
    synchronized @Nullable String outcomeOf(PeerId node, Zxid request) {
        Repaired outcome = repaired.get(node);
        return outcome == null || outcome.position().isBefore(request) ? null : outcome.error();
    }
}
