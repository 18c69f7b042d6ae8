package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.PeerEntry;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.protocol.Effects;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerSettings;
import java.util.SortedSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link Peer} and checks the per-peer invariants.
 *
 * <p>Inputs that have a method here must go through it; all others go to {@link #peer()}. Each method throws
 * {@link io.zab.testkit.model.Violation} if an invariant fails. Not thread-safe.
 */
public final class WatchedPeer {
    private final Situation it;
    private final Duties duties;
    private final Peer peer;

    /** Creates a peer from these arguments and wraps it. */
    public WatchedPeer(PeerSettings settings, Recovered found, Effects effects, RandomGenerator random) {
        it = new Situation(settings, found);
        duties = new Duties(
                new VotesOnlyForReachablePeers(it),
                new FollowsAnnouncedLeader(it),
                new UnfitDoesNotLead(it),
                new GivesUpInTime(it),
                new ExtendsTimeouts(it),
                new StaysForItsSuccessor(it),
                new KeepsItsFollowers(it),
                new PromotesCaughtUpLearners(it),
                new KnowsItsConfiguration(it, () -> peer().configurations()),
                new KeepsClusterIdentity(it),
                new BeginsAnEpochOnce(it),
                new LearnsWhatIsCommitted(it, () -> peer().status().committed()),
                new AdoptsWithoutLoss(it, () -> peer().status().committed()),
                new ReportsObservations(it),
                new TrustsOnlyVoterReports(it));
        peer = new Peer(settings, found, new WatchedEffects(effects, it, duties), random);
    }

    /** Returns the peer, for inputs that no invariant observes. */
    public Peer peer() {
        return peer;
    }

    /** Returns the cluster identity in the peer's log, or null if there is none. */
    public @Nullable FormationId formation() {
        Configuration newest = it.log.configuration();
        return newest == null ? null : newest.formation();
    }

    /** Calls {@link Peer#start}. */
    public void start(long nowNanos) {
        it.clock = nowNanos;
        peer.start(nowNanos);
    }

    /** Calls {@link Peer#tick}. */
    public void tick(long nowNanos, long wallMillis) {
        it.tick(nowNanos);
        peer.tick(nowNanos, wallMillis);
    }

    /** Calls {@link Peer#endOfInput}. */
    public void endOfInput() {
        Term before = it.term;
        peer.endOfInput();
        if (it.term == before) {
            for (PeerInvariant duty : duties.stays) {
                duty.stays();
            }
        }
    }

    /** Calls {@link Peer#linkUp}. The previous link must have been reported down. */
    public void linkUp(PeerId other, long number, Opening theirs) {
        linkUp(other, number, theirs, 1, it.settings.voters());
    }

    /** Calls {@link Peer#linkUp} with the link's level and the other side's listed peers. */
    public void linkUp(PeerId other, long number, Opening theirs, int level, SortedSet<PeerId> listed) {
        Link link = new Link(other, number, theirs, listed.contains(other), it.now);
        it.links.add(link);
        peer.linkUp(other, number, theirs, level, listed);
        duties.all.forEach(duty -> duty.linked(link));
    }

    /** Calls {@link Peer#linkDown}. */
    public void linkDown(PeerId other, long number, String detail) {
        boolean wasUp = it.links.remove(it.link(other, number));
        peer.linkDown(other, number, detail);
        if (wasUp) {
            duties.all.forEach(PeerInvariant::unlinked);
        }
    }

    /** Calls {@link Peer#heard}. */
    public void heard(PeerId other, long number) {
        Link link = it.link(other, number);
        if (link != null) {
            link.heardAt = it.now;
        }
        peer.heard(other, number);
    }

    /** Calls {@link Peer#message}. */
    public void message(PeerId from, long number, Message message) {
        Link link = it.link(from, number);
        if (link != null) {
            it.takes(link, message);
        }
        // Pings are frequent, and the situation already records all they carry.
        if (link == null || message instanceof Message.LinkPing) {
            peer.message(from, number, message);
            return;
        }
        for (PeerInvariant duty : duties.takes) {
            duty.takes(link, message);
        }
        peer.message(from, number, message);
        for (PeerInvariant duty : duties.took) {
            duty.took(link, message);
        }
    }

    /** Calls {@link Peer#leave}. */
    public void leave() {
        duties.all.forEach(PeerInvariant::shutdownRequested);
        peer.leave();
    }

    /** Calls {@link Peer#stored}. */
    public void stored(long number) {
        it.readsWaitSince = it.now;
        peer.stored(number);
    }

    /** Calls {@link Peer#read}. */
    public void read(long id, ReadResult result) {
        it.reads--;
        it.readsWaitSince = it.now;
        peer.read(id, result);
    }

    /** Calls {@link Peer#restored}. */
    public void restored(Zxid zxid, @Nullable PeerEntry own) {
        if (zxid.equals(it.restoring)) {
            it.restoring = null;
        }
        peer.restored(zxid, own);
    }
}
