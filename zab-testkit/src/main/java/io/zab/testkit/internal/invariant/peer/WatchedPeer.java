package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.PeerEntry;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.Effects;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.TransferRequest;
import io.zab.protocol.WriteRequest;
import io.zab.protocol.peer.Peer;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link Peer} and checks the per-peer invariants.
 *
 * <p>Inputs that have a method here must go through it; all others go to {@link #peer()}. Each method throws
 * {@link io.zab.testkit.internal.model.Violation} if an invariant fails. Not thread-safe.
 */
public final class WatchedPeer {
    private final ProcessState state;
    private final PeerInvariants invariants;
    private final StalledStateMachineGivesWay stalls;
    private final BeatsInTime beats;
    private final RefusesWritesForLostFiles refusals;
    private final Peer peer;
    private final boolean waitsForSlowNodes;

    /** Creates a peer from these arguments and wraps it. */
    public WatchedPeer(PeerSettings settings, Recovered found, Effects effects, RandomGenerator random) {
        this(settings, DriverSettings.NONE, found, effects, random);
    }

    /** Creates a peer for a driver with settings of its own. */
    public WatchedPeer(
            PeerSettings settings, DriverSettings driver, Recovered found, Effects effects, RandomGenerator random) {
        state = new ProcessState(settings, found);
        state.recordNanos = driver.recordNanos();
        stalls = new StalledStateMachineGivesWay(state);
        beats = new BeatsInTime(state, () -> peer().idleNanos());
        refusals = new RefusesWritesForLostFiles(state);
        invariants = new PeerInvariants(
                new VotesOnlyForReachablePeers(state),
                new FollowsAnnouncedLeader(state),
                new JoinOnlyPeerAbstains(state),
                new StalledPeerDoesNotLead(state),
                new CatchingUpPeerGivesWay(state, () -> peer().status()),
                stalls,
                new EnforcesTimeouts(state),
                beats,
                refusals,
                new ExtendsTimeouts(state),
                new ClosesAfterTransfer(state),
                new SupportsLaggingFollowers(state),
                new AcknowledgesInTime(state),
                new PromotesCaughtUpLearners(state),
                new UsesNewestConfiguration(state, () -> peer().configurations()),
                new KeepsClusterIdentity(state),
                new StartsEpochOnce(state),
                new AdoptsCommitPoints(state, () -> peer().status().committed()),
                new AdoptsWithoutLoss(state, () -> peer().status().committed()),
                new ReportsObservations(state),
                new TrustsOnlyVoterReports(state));
        waitsForSlowNodes = driver.waitsForSlowNodes();
        LongSupplier estimate = () -> state.recordNanos.getAsLong();
        var watched = new DriverSettings(
                driver.groupsCommits(),
                driver.snapshotForEmptyPeer(),
                estimate,
                driver.database(),
                driver.stopsIfOrphaned(),
                driver.transfersOnPoorLinks(),
                driver.waitsForSlowNodes());
        peer = new Peer(settings, watched, found, new WatchedEffects(effects, state, invariants), random);
    }

    /** Returns the peer, for inputs that no invariant observes. */
    public Peer peer() {
        return peer;
    }

    /** Returns the cluster identity in the peer's log, or null if there is none. */
    public @Nullable FormationId formation() {
        Configuration newest = state.log.configuration();
        return newest == null ? null : newest.formation();
    }

    /** Calls {@link Peer#start}. */
    public void start(long nowNanos) {
        state.clock = nowNanos;
        peer.start(nowNanos);
    }

    /** Calls {@link Peer#tick}. */
    public void tick(long nowNanos, long wallMillis) {
        state.tick(nowNanos);
        peer.tick(nowNanos, wallMillis);
    }

    /** Calls {@link Peer#endOfInput}. */
    public void endOfInput() {
        RolePeriod before = state.period;
        peer.endOfInput();
        if (state.period == before) {
            before.mayTransferSlowly |=
                    waitsForSlowNodes || !peer.replicas().poorLinks().isEmpty();
            for (PeerInvariant invariant : invariants.afterRound) {
                invariant.afterRound();
            }
        }
    }

    /** Calls {@link Peer#tryEndIdleRound}. */
    public boolean tryEndIdleRound() {
        boolean ended = peer.tryEndIdleRound();
        if (ended) {
            beats.afterRound();
        }
        return ended;
    }

    /** Calls {@link Peer#linkUp}. The previous link must have been reported down. */
    public void linkUp(PeerId other, long number, Opening theirs) {
        linkUp(other, number, theirs, 1, state.settings.voters());
    }

    /** Calls {@link Peer#linkUp} with the link's level and the other side's listed peers. */
    public void linkUp(PeerId other, long number, Opening theirs, int level, SortedSet<PeerId> listed) {
        Link link = new Link(other, number, theirs, listed.contains(other), state.now);
        link.pingedAtClock = state.clock;
        state.links.add(link);
        peer.linkUp(other, number, theirs, level, listed);
        invariants.all.forEach(invariant -> invariant.linked(link));
    }

    /** Calls {@link Peer#linkDown}. */
    public void linkDown(PeerId other, long number, String detail) {
        boolean wasUp = state.links.remove(state.link(other, number));
        peer.linkDown(other, number, detail);
        if (wasUp) {
            invariants.all.forEach(PeerInvariant::unlinked);
        }
    }

    /** Calls {@link Peer#heard}. */
    public void heard(PeerId other, long number) {
        Link link = state.link(other, number);
        if (link != null) {
            link.heardAt = state.now;
        }
        peer.heard(other, number);
    }

    /** Calls {@link Peer#message}. */
    public void message(PeerId from, long number, Message message) {
        Link link = state.link(from, number);
        if (link != null) {
            state.onReceive(link, message);
        }
        // Pings are frequent, and the situation already records all they carry.
        if (link == null || message instanceof Message.LinkPing || message instanceof Message.TimedPing) {
            peer.message(from, number, message);
            return;
        }
        for (PeerInvariant invariant : invariants.beforeReceive) {
            invariant.beforeReceive(link, message);
        }
        peer.message(from, number, message);
        for (PeerInvariant invariant : invariants.afterReceive) {
            invariant.afterReceive(link, message);
        }
    }

    /** Calls {@link Peer#submit}. */
    public void submit(WriteRequest request) {
        refusals.onSubmit(request);
        peer.submit(request);
    }

    /** Calls {@link Peer#refuseWritesTo}. */
    public void refuseWritesTo(Set<PeerId> leaders) {
        refusals.onReport(leaders);
        peer.refuseWritesTo(leaders);
    }

    /** Calls {@link Peer#transfer}. */
    public void transfer(TransferRequest request) {
        state.period.mayTransferSlowly = true;
        peer.transfer(request);
    }

    /** Calls {@link Peer#leave}. */
    public void leave() {
        invariants.all.forEach(PeerInvariant::shutdownRequested);
        peer.leave();
    }

    /** Calls {@link Peer#exportBlocked}. */
    public void exportBlocked(@Nullable String problem) {
        state.isExportBlocked = problem != null;
        peer.exportBlocked(problem);
    }

    /** Calls {@link Peer#setRowsDiffer}. */
    public void setRowsDiffer(boolean differ) {
        state.rowsDiffer = differ;
        peer.setRowsDiffer(differ);
    }

    /** Calls {@link Peer#applyStalled}. */
    public void applyStalled(long nanos) {
        stalls.onReport(nanos);
        peer.applyStalled(nanos);
    }

    /** Calls {@link Peer#stored}. */
    public void stored(long number) {
        state.readsWaitSince = state.now;
        state.storedOperation = number;
        peer.stored(number);
    }

    /** Calls {@link Peer#read}. */
    public void read(long id, ReadResult result) {
        state.reads--;
        state.readsWaitSince = state.now;
        peer.read(id, result);
    }

    /** Calls {@link Peer#restored}. */
    public void restored(Zxid zxid, @Nullable PeerEntry own) {
        if (zxid.equals(state.restoring)) {
            state.restoring = null;
        }
        peer.restored(zxid, own);
    }
}
