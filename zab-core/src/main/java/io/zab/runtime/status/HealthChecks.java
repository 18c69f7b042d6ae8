package io.zab.runtime.status;

import io.zab.Members;
import io.zab.NodeHealth;
import io.zab.NodeHealth.Check;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.Zxid;
import io.zab.protocol.control.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Computes a node's health from its published state. Thread-safe. */
public final class HealthChecks {
    /** For how many follower timeouts the protocol thread may publish nothing before the node is not ready. */
    private static final int UNREADY_TIMEOUTS = 5;

    /** The same for liveness. It is long, because a process that resumes after a pause must not be restarted. */
    private static final int DEAD_TIMEOUTS = 60;

    private final Duration timeout;
    private final boolean listens;
    private final Function<PeerId, @Nullable Standing> standings;
    private final Predicate<PeerId> hasLostFiles;

    public HealthChecks(
            Timeouts timeouts,
            boolean listens,
            Function<PeerId, @Nullable Standing> standings,
            Predicate<PeerId> hasLostFiles) {
        this.hasLostFiles = hasLostFiles;
        this.standings = standings;
        this.listens = listens;
        this.timeout = timeouts.followerTimeout();
    }

    /** @param statusAge the time since the protocol thread published the status */
    public NodeHealth check(
            NodeStatus status, Members members, Duration statusAge, ReplicaTracker.Progress progress, boolean closing) {
        NodeHealth basic = NodeHealth.of(status);
        if (!basic.live().ok()) {
            return basic;
        }
        if (statusAge.compareTo(timeout.multipliedBy(UNREADY_TIMEOUTS)) > 0) {
            Check blocked = Check.failed("the protocol thread has not run for " + statusAge.toMillis()
                    + " ms. Take a thread dump, and check for a blocking mount or metrics listener");
            boolean dead = statusAge.compareTo(timeout.multipliedBy(DEAD_TIMEOUTS)) > 0;
            return new NodeHealth(dead ? blocked : basic.live(), blocked, blocked);
        }
        boolean observer = members.observers().contains(status.id());
        Check serving = observer && status.ready()
                ? Check.passed("the node is an observer of peer " + status.leader() + " in epoch " + status.epoch())
                : basic.ready();
        Check ready = closing ? Check.failed("the node is closing") : serving;
        return new NodeHealth(
                basic.live(), ready, observer ? observerRestart(status) : voterRestart(status, members, progress));
    }

    private Check observerRestart(NodeStatus status) {
        // A listening node without a leader may have been made a voter without knowing it.
        return listens && !status.ready()
                ? Check.failed("the node cannot tell whether it is a voter, because it is not ready: "
                        + status.notReadyReason())
                : Check.passed("the node is an observer, so no quorum depends on it");
    }

    private Check voterRestart(NodeStatus status, Members members, ReplicaTracker.Progress progress) {
        if (!members.pendingVoters().isEmpty()) {
            return Check.failed("the voters are changing from " + members.voters() + " to " + members.pendingVoters());
        }
        int voters = status.peers().size() + 1;
        int quorum = voters / 2 + 1;
        if (quorum == voters) {
            return Check.failed("a cluster of " + voters + " needs every node for its quorum");
        }
        if (!status.bootstrapped() || progress.epoch() == 0 || progress.epoch() != status.epoch()) {
            return Check.failed("the node cannot tell whether the others form a quorum, because it has no established"
                    + " leader" + (status.notReadyReason() == null ? "" : ": " + status.notReadyReason()));
        }
        List<PeerId> upToDate = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (NodeStatus.Peer peer : status.peers()) {
            String problem = problem(peer, progress);
            if (problem == null) {
                upToDate.add(peer.id());
            } else {
                problems.add("peer " + peer.id() + " " + problem);
            }
        }
        int remaining = upToDate.size();
        if (remaining >= quorum && upToDate.stream().noneMatch(id -> reach(id, upToDate, progress) >= quorum)) {
            return Check.failed("peers " + upToDate + " are up to date, but none is connected to enough of the others"
                    + " to lead a quorum of " + quorum + ". Check the links between them");
        }
        String reason = "a restart leaves " + remaining + " of " + voters + " nodes up to date, and a quorum needs "
                + quorum + (problems.isEmpty() ? "" : ": " + String.join("; ", problems));
        return remaining >= quorum ? Check.passed(reason) : Check.failed(reason);
    }

    /** Returns how many of {@code peers} the candidate could lead, including itself. */
    private static long reach(PeerId candidate, List<PeerId> peers, ReplicaTracker.Progress progress) {
        return peers.stream()
                .filter(id -> id.equals(candidate) || progress.areConnected(candidate, id))
                .count();
    }

    /** Returns why a quorum cannot rely on this peer, or null if it can. */
    private @Nullable String problem(NodeStatus.Peer peer, ReplicaTracker.Progress progress) {
        Duration silence = peer.lastContact();
        if (silence == null) {
            return "is not connected";
        }
        if (hasLostFiles.test(peer.id())) {
            return "has lost files";
        }
        if (silence.compareTo(timeout.dividedBy(2)) > 0) {
            return "has been silent for " + silence.toMillis() + " ms";
        }
        Duration diskWait = peer.diskWait();
        if (diskWait != null && diskWait.compareTo(timeout) > 0) {
            return "has been waiting for its disk for " + diskWait.toMillis() + " ms";
        }
        Zxid stored = progress.stored().get(peer.id());
        if (stored == null || !peer.voter()) {
            return "is not known to be a voting member in epoch " + progress.epoch();
        }
        Standing standing = standings.apply(peer.id());
        if (standing != null && standing != Standing.SERVING) {
            return standing.describe();
        }
        return stored.isBefore(progress.required())
                ? "has reported zxid " + stored + ", but " + progress.required() + " is committed"
                : null;
    }
}
