package io.zab;

import java.util.Objects;

/** The results of a node's health checks at one moment, as returned by {@link ZabNode#health()}. Immutable. */
public final class NodeHealth {
    /** The result of one check. Immutable. */
    public static final class Check {
        private final boolean ok;
        private final String reason;

        private Check(boolean ok, String reason) {
            this.ok = ok;
            this.reason = Objects.requireNonNull(reason, "reason");
        }

        /** Returns a check that has passed. */
        public static Check passed(String reason) {
            return new Check(true, reason);
        }

        /** Returns a check that has failed. */
        public static Check failed(String reason) {
            return new Check(false, reason);
        }

        /** Returns whether the check has passed. */
        public boolean ok() {
            return ok;
        }

        /** Returns why the check has passed or failed. The text is meant for people and may change between versions. */
        public String reason() {
            return reason;
        }

        @Override
        public String toString() {
            return (ok ? "yes: " : "no: ") + reason;
        }
    }

    private final Check live;
    private final Check ready;
    private final Check safeToRestart;

    /** Creates a result, for example in a test. */
    public NodeHealth(Check live, Check ready, Check safeToRestart) {
        this.live = Objects.requireNonNull(live, "live");
        this.ready = Objects.requireNonNull(ready, "ready");
        this.safeToRestart = Objects.requireNonNull(safeToRestart, "safeToRestart");
    }

    /**
     * Returns what a status alone shows. It does not show how far the other nodes are, so only a stopped node is safe
     * to restart. Nor does it tell an observer from a learner, so an observer is not ready. Prefer {@link ZabNode#health()}.
     */
    public static NodeHealth of(NodeStatus status) {
        Throwable failure = status.failure();
        if (failure != null || status.role() == Role.STOPPED) {
            Check stopped = Check.failed(failure == null ? "the node is closed" : String.valueOf(failure.getMessage()));
            return new NodeHealth(stopped, stopped, Check.passed("the node has stopped, so no quorum depends on it"));
        }
        return new NodeHealth(
                Check.passed("the node is running"),
                readiness(status),
                Check.failed("the progress of the other nodes is unknown"));
    }

    private static Check readiness(NodeStatus status) {
        if (!status.ready()) {
            return Check.failed(Objects.requireNonNullElse(status.notReadyReason(), "the node is not ready"));
        }
        if (!status.voter()) {
            return Check.failed("the node is a learner: the leader has not yet made it a voting member");
        }
        String role = status.role() == Role.LEADING ? "leads" : "follows peer " + status.leader();
        return Check.passed("the node " + role + " in epoch " + status.epoch());
    }

    /**
     * Returns whether the node is running. If it is not, restart the process.
     *
     * <p>A node that waits for a quorum, or for the other nodes at the cluster's first start, is live. The check fails
     * only if the node has stopped or been closed, if its protocol thread has been blocked for 60 follower timeouts, or
     * if it is an observer whose temporary database was deleted.
     */
    public Check live() {
        return live;
    }

    /**
     * Returns whether the node serves requests, is a voting member or an observer, and is not closing.
     *
     * <p>The check does not wait for {@linkplain Mount mounts} to become active. That needs the mount on every voter, so
     * a rolling upgrade that waited for it on the first node would never finish. It fails if a mount is {@linkplain
     * MountListener#outOfServiceReason() out of service}, or if an edited peer list contradicts the
     * voters.
     *
     * <p>A voter that has lost files is not ready while the other voters are an intact quorum.
     *
     * <p>Only a new cluster waits for its mounts. With three or more voters, this check, {@link #safeToRestart} and
     * {@link ZabNode#awaitReady} wait for their first activation, so that a ready cluster can lose a node. If a voter
     * lacks a mount or has an older version of it, they stop waiting after three follower timeouts, but at least 3 s
     * and at most 10 s. {@link NodeStatus#ready} and {@link NodeListener#onReady} do not wait.
     */
    public Check ready() {
        return ready;
    }

    /**
     * Returns whether the other nodes form a quorum without this one, as far as this node can tell.
     *
     * <p>Another node is counted if it is connected to this one, is a voting member in service, has lost no files, has the
     * same leader, and has stored what this node knew to be committed about two seconds ago. One of the counted nodes must be connected to
     * enough of the rest to lead a quorum. A node without a leader cannot tell, so the check fails. It also fails
     * during a voter change, on a running voter in a cluster of one or two, and on one whose files were deleted or
     * truncated. It passes on a stopped node and on an observer.
     *
     * <p>The result reserves nothing. All nodes of a healthy cluster pass, so restart only one at a time.
     *
     * <p>On a follower, the check also fails for about 250 ms after a failover. It fails on any node whose database
     * folder was deleted or emptied, because its next start would be refused.
     */
    public Check safeToRestart() {
        return safeToRestart;
    }

    @Override
    public String toString() {
        return "NodeHealth[live=" + live + "; ready=" + ready + "; safeToRestart=" + safeToRestart + "]";
    }
}
