package io.zab.testkit.internal.sim;

import io.zab.FailoverStep;
import io.zab.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Records each transfer of a leader that gave way because of its links (rule L13). */
final class LinkTransfers {
    /** A ping is late from this delay on, or from a longer one if the heartbeat is slow. */
    private static final long LATE_NANOS = 90_000_000;

    /**
     * @param epoch the epoch in which the leader gave way
     * @param hasCause whether the leader had a faulty link, and the target may have had better ones
     * @param nextEpoch the first epoch that was established afterwards; 0 if there is none yet
     */
    record Transfer(int leader, long epoch, int target, boolean hasCause, long nextEpoch) {}

    private final SimCluster simulation;
    private final int peers;
    private final List<Transfer> transfers = new ArrayList<>();
    private boolean announcing;

    LinkTransfers(SimCluster simulation, int peers) {
        this.simulation = simulation;
        this.peers = peers;
    }

    /** Notes that a leader gives way. Its step {@code HANDED_OVER} follows within the same event, and names the target. */
    void onGivingWay() {
        announcing = true;
    }

    void onStep(int peer, FailoverStep.Kind kind, @Nullable PeerId other, long epoch) {
        if (kind == FailoverStep.Kind.HANDED_OVER && announcing && other != null) {
            announcing = false;
            transfers.add(new Transfer(peer, epoch, other.value(), hasCause(peer, other.value()), 0));
        } else if (kind == FailoverStep.Kind.ESTABLISHED
                && !transfers.isEmpty()
                && transfers.getLast().nextEpoch() == 0) {
            Transfer last = transfers.removeLast();
            transfers.add(new Transfer(last.leader(), last.epoch(), last.target(), last.hasCause(), epoch));
        }
    }

    /**
     * The target must reach a peer to which the leader's link is faulty. A flapping link is enough, because it may have been
     * open for as long as the target has watched it. If drift can make open links poor too, the better link may be any other.
     */
    private boolean hasCause(int leader, int target) {
        SimNetwork network = simulation.network();
        boolean drifts = others(leader).anyMatch(peer -> driftOf(leader) + driftOf(peer) >= LATE_NANOS);
        return others(leader)
                .filter(peer -> !network.isOpen(Math.min(leader, peer), Math.max(leader, peer)))
                .anyMatch(peer ->
                        drifts || peer == target || !network.staysCut(Math.min(target, peer), Math.max(target, peer)));
    }

    private IntStream others(int peer) {
        return IntStream.rangeClosed(1, peers).filter(other -> other != peer);
    }

    private long driftOf(int peer) {
        return simulation.machines().clock(peer).driftAt(simulation.now());
    }

    int count() {
        return transfers.size();
    }

    /** Returns the transfers since {@link #count} had this value, oldest first. */
    List<Transfer> since(int count) {
        return List.copyOf(transfers.subList(count, transfers.size()));
    }
}
