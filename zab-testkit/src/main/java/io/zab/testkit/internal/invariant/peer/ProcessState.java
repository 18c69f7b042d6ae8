package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a process, derived only from its inputs and effects. Times are in protocol time, which counts a pause of
 * the process as at most one heartbeat interval.
 */
final class ProcessState {
    final PeerSettings settings;
    final PeerSettings.Timings timings;
    final PeerId self;
    final StorageId storage;
    final SubmittedLog log;
    final List<Link> links = new ArrayList<>();
    RolePeriod period = new RolePeriod(Role.STOPPED, null, 0);
    long now;
    long clock;
    /** Whether the driver reports that it cannot write a full copy. */
    boolean isExportBlocked;
    /** Whether the driver reports that its rows differ from those of a majority. */
    boolean rowsDiffer;
    /** The numbers of the last log operation that was submitted, and of the last that is durable. */
    long submittedOperation;

    long storedOperation;
    /** The number of pending disk reads. */
    int reads;
    /** The time since which reads have been pending without any disk operation completing. */
    long readsWaitSince;
    /** The snapshot being restored, or null. */
    @Nullable
    Zxid restoring;

    /** The duration of a transaction, as the driver reports it. */
    LongSupplier recordNanos = () -> 0;

    /** On a leader, the session whose {@code AckEpoch} is being processed, or null. */
    @Nullable
    Session acceptingSession;

    ProcessState(PeerSettings settings, Recovered found) {
        this.settings = settings;
        this.timings = settings.timings();
        this.self = settings.self();
        this.storage = found.storage();
        this.log = new SubmittedLog(found);
    }

    /** Returns how long one step of a leadership transfer may take in the current period. */
    Duration transferStepMax() {
        return period.mayTransferSlowly ? slowTransferStep() : timings.handOver();
    }

    /** Returns how long one step may take on the worst link. */
    Duration slowTransferStep() {
        return timings.handOver().multipliedBy(8);
    }

    void tick(long clockNanos) {
        now += Math.max(0, Math.min(clockNanos - clock, timings.heartbeat().toNanos()));
        clock = clockNanos;
    }

    boolean isDiskIdle() {
        return storedOperation == submittedOperation;
    }

    /** Whether more than {@code limit} has passed since {@code then}. */
    boolean isPast(long then, Duration limit) {
        return now - then > limit.toNanos();
    }

    /** Returns the voters of the newest configuration, which every quorum needs, or the listed peers before the seal. */
    Set<PeerId> voters() {
        Configuration newest = log.configuration();
        return newest == null || !log.isBootstrapped()
                ? settings.voters()
                : newest.voters().keySet();
    }

    /** Whether this peer is empty, and join-only or pinned (rule B11.2). */
    boolean mustAbstain() {
        return (settings.identity().joinOnly() || settings.identity().pinned() != null) && log.configuration() == null;
    }

    /** Whether this peer and {@code others} are a majority of the {@link #voters}. */
    boolean isMajority(Stream<PeerId> others) {
        return isMajority(others, voters());
    }

    boolean isMajority(Stream<PeerId> others, Set<PeerId> voters) {
        return 2
                        * Stream.concat(others, Stream.of(self))
                                .filter(voters::contains)
                                .count()
                > voters.size();
    }

    @Nullable
    Link link(@Nullable PeerId to) {
        for (Link link : links) {
            if (link.peer.equals(to)) {
                return link;
            }
        }
        return null;
    }

    /** Returns the link, or null if that number is not the current link. */
    @Nullable
    Link link(PeerId to, long number) {
        Link link = link(to);
        return link != null && link.number == number ? link : null;
    }

    boolean isTwoWay(Link link) {
        return link.isAnswered && !isPast(link.heardAt, timings.linkTimeout());
    }

    /** Whether this peer is an established leader, and a follower with a working state machine could certainly take over. */
    boolean hasHealthySuccessor() {
        return period.established && links.stream().anyMatch(this::isHealthyFollower);
    }

    private boolean isHealthyFollower(Link link) {
        Session session = link.session;
        return session != null
                && link.latest != null
                && link.latest.own().priority() > Priorities.RECOVERED
                && voters().contains(link.peer)
                && log.isCertainlyVoter(session)
                && !session.acknowledged.isBefore(Zxid.of(period.epoch, 0))
                && session.diskWaitMaxNanos <= timings.heartbeat().toNanos()
                && !isPast(session.heardAt, timings.linkTimeout());
    }

    /** Returns the leader's current sessions. */
    List<Session> sessions() {
        List<Session> sessions = new ArrayList<>();
        for (Link link : links) {
            if (link.session != null) {
                sessions.add(link.session);
            }
        }
        return sessions;
    }

    void onRoleChange(Role to, @Nullable PeerId leader) {
        period = new RolePeriod(to, leader, now);
        acceptingSession = null;
        links.forEach(link -> link.session = null);
    }

    void onReceive(Link from, Message message) {
        from.heardAt = now;
        acceptingSession = null;
        if (message instanceof Message.LinkPing ping) {
            from.isAnswered = ping.heard().contains(self);
        } else if (message instanceof Message.TimedPing ping) {
            from.isAnswered = ping.heard().contains(self);
        } else if (message instanceof Message.Notify notify) {
            from.isAnswered = notify.heard().contains(self);
            from.latest = notify;
            from.session = notify.state() == PeerState.LOOKING ? null : from.session;
        } else if (message instanceof Message.FollowerInfo info && period.leads()) {
            from.session = new Session(from, info, now);
        } else if (from.session != null) {
            onReceive(from, from.session, message);
        }
    }

    private void onReceive(Link from, Session session, Message message) {
        if (message instanceof Message.Reject reject && reject.session() == session.info.session()) {
            from.session = null;
        } else if (message instanceof Message.InSession in
                && in.session() == session.info.session()
                && in.epoch() == period.epoch) {
            session.heardAt = now;
            session.onReceive(message);
            // A leader ignores what a dial-only observer reports (rule O2).
            if (message instanceof Message.AckEpoch && from.listens) {
                period.promises.put(from.peer, session);
                acceptingSession = session;
            }
        }
    }

    void onSend(Link to, Message message) {
        Session session = to.session;
        if (session != null && message instanceof Message.Heartbeat) {
            session.heartbeatAt = now;
        } else if (session != null && message instanceof Message.Reject reject) {
            session.rejection = reject.reason();
            to.session = null;
        }
    }

    @Override
    public String toString() {
        return "peer " + self + " (asked " + log.last() + ", accepted " + log.promise() + ", " + period.role + ")";
    }
}
