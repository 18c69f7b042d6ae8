package io.zab.runtime.admission;

import io.zab.MountHost.Lane;
import io.zab.runtime.request.PendingProposal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the surplus proposals of a saturated or slow node from the peer, so that lease renewals and {@link Lane#URGENT}
 * commands do not queue behind them.
 * All other proposals reach the peer in submission order. Each holds a permit, which bounds both
 * queues. Confined to the protocol thread.
 */
public final class DelayedProposals {
    private final Throttle throttle;
    private final BooleanSupplier saturated;
    private final BooleanSupplier mayHaveSessions;
    private final IntFunction<ApplyPace> newPace;
    /** By {@link ApplyCosts#slotOf slot}; created on first use. */
    private final @Nullable ApplyPace[] paces = new ApplyPace[ApplyCosts.LIBRARY_SLOT + 1];

    private final Runnable onDelayed;
    private final ArrayDeque<PendingProposal<?>> delayed = new ArrayDeque<>();
    /** What the peer has received while a limit applied, from the oldest proposal without an outcome. */
    private final ArrayDeque<PendingProposal<?>> running = new ArrayDeque<>();

    private long runningBytes;

    /** {@link Throttle} limits the proposals while the node is {@code saturated}, and {@link ApplyPace} while it {@code mayHaveSessions}. */
    public DelayedProposals(
            Duration followerTimeout,
            int pacingWindow,
            BooleanSupplier saturated,
            BooleanSupplier mayHaveSessions,
            ApplyCosts costs,
            LongSupplier clock,
            Runnable onDelayed) {
        this.mayHaveSessions = mayHaveSessions;
        this.newPace = mount -> new ApplyPace(mount, pacingWindow, followerTimeout, costs, clock);
        this.throttle = new Throttle(followerTimeout, clock);
        this.saturated = saturated;
        this.onDelayed = onDelayed;
    }

    /** Returns whether the peer may have the proposal now. Otherwise {@link #release} passes it on later. */
    public boolean admit(PendingProposal<?> proposal) {
        forgetDecided();
        if (proposal.isUrgent() || (delayed.isEmpty() && tryStart(proposal))) {
            return true;
        }
        delayed.add(proposal);
        onDelayed.run();
        return false;
    }

    /** Passes on the proposals for which there is capacity now. */
    public void release(Consumer<PendingProposal<?>> peer) {
        forgetDecided();
        while (!delayed.isEmpty() && tryStart(delayed.getFirst())) {
            peer.accept(delayed.removeFirst());
        }
    }

    private void forgetDecided() {
        int before = running.size();
        while (!running.isEmpty() && running.getFirst().isDecided()) {
            PendingProposal<?> decided = running.removeFirst();
            runningBytes -= decided.size();
            paceOf(decided).onCompleted();
        }
        throttle.onCompleted(before - running.size(), running.size());
    }

    private ApplyPace paceOf(PendingProposal<?> proposal) {
        int slot = ApplyCosts.slotOf(proposal.mount());
        ApplyPace pace = paces[slot];
        if (pace == null) {
            pace = newPace.apply(slot);
            paces[slot] = pace;
        }
        return pace;
    }

    private boolean tryStart(PendingProposal<?> proposal) {
        int count = running.size();
        boolean paced = mayHaveSessions.getAsBoolean();
        if (saturated.getAsBoolean()) {
            throttle.onUrgent();
            if (!throttle.isActive() && Throttle.exceedsMinimum(count, runningBytes)) {
                throttle.onRefused(count, count, runningBytes);
            }
        } else if (!paced && !throttle.isActive()) {
            return true;
        }
        if (throttle.refuses(count, count, runningBytes)
                || (paced && !paceOf(proposal).admits())) {
            return false;
        }
        paceOf(proposal).onStarted();
        running.add(proposal);
        runningBytes += proposal.size();
        return true;
    }

    /** Passes on every proposal, so that a graceful shutdown waits for them. */
    public void releaseAll(Consumer<PendingProposal<?>> peer) {
        delayed.forEach(peer);
        delayed.clear();
    }

    public void removeIf(Predicate<PendingProposal<?>> expired) {
        delayed.removeIf(expired);
    }

    /** Returns a view of the proposals that wait here. */
    Collection<PendingProposal<?>> waiting() {
        return Collections.unmodifiableCollection(delayed);
    }

    public boolean isEmpty() {
        return delayed.isEmpty();
    }
}
