package io.zab;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The node as one {@link Mount} sees it. A library receives it in {@link MountListener#onStart}; an application uses
 * the methods of {@code Mount} instead. All methods may be called by any thread.
 */
public interface MountHost {
    /** How an operation is admitted and where its future completes. All lanes share one submission order. */
    enum Lane {
        /** Like {@link ZabNode#propose}: it may wait for capacity, and it completes on the callback executor. */
        DEFAULT,
        /**
         * Uses the same capacity as {@link #DEFAULT} but never waits for it. The future completes on the apply or
         * protocol thread, so dependent stages must return at once.
         */
        DIRECT,
        /**
         * For small commands that must get through under load. It has {@value MountHost#CONTROL_PERMITS} separate
         * permits, shared by all mounts, and is accepted while the disk is low. It completes like {@link #DIRECT}.
         */
        CONTROL,
        /** Waits for capacity like {@link #DEFAULT}, and completes like {@link #DIRECT}. */
        DIRECT_WAITING,
        /**
         * For commands that bulk writes must not shut out. It is like {@link #DIRECT}, but a command of up to 4 KiB may
         * also use capacity that a saturated node withholds from those writes, and some permits of {@link #CONTROL}.
         * If the node {@linkplain MountHost#waitsForRoom waits for room}, a rejection is not counted in metrics.
         */
        PRIORITY,
        /** Like {@link #DIRECT}, but the operation may wait until {@link MountHost#flush} or the next heartbeat. */
        BUFFERED,
        /**
         * Like {@link #CONTROL}, but the command may overtake earlier ones that a saturated node delays. Use it only if
         * that order does not matter, as for a sign of life.
         */
        URGENT
    }

    /** The number of operations that may be in flight on {@link Lane#CONTROL}. */
    int CONTROL_PERMITS = 1024;

    /** Returns the hosting node. */
    ZabNode node();

    /** Returns the node's timeouts. */
    Timeouts timeouts();

    /** Returns the deadline of operations that name none. */
    Duration proposeTimeout();

    /** Returns the size limit of an encoded command. It can change, like {@link ZabNode#payloadBytesMax}. */
    int payloadBytesMax();

    /** Returns a command size that {@link #payloadBytesMax} reaches once all voters have this node's settings. */
    int payloadBytesRequested();

    /** Counts a command whose encoding has stopped at {@link #payloadBytesMax}, and returns its exception. */
    ZabException refuseAsTooLarge();

    /**
     * Returns the failure for a write that an application's {@code apply} requests from this node, or null for any other
     * caller. {@link #propose} checks this only for the mount ids up to 255.
     */
    default @Nullable NotAppliedException refuseInApply() {
        return null;
    }

    /** Returns whether {@link ZabNodeBuilder#waitForRoom} is set. */
    boolean waitsForRoom();

    /**
     * Returns whether the node has capacity for a command of this size outside the control and priority lanes. It
     * reserves nothing, so the command may still be rejected.
     */
    boolean hasRoom(int bytes);

    /** Returns the version of this mount that is active on the cluster, as far as this node knows; 0 if none is. */
    int activeVersion();

    /**
     * Returns the zxid of the backup that this cluster was {@linkplain Backups#restore restored} from, or {@link
     * Zxid#NONE}. The restored node knows it once it is ready. It may be forgotten after the voters have changed, so a
     * mount must act on it at once, by proposing commands.
     */
    Zxid restoredFrom();

    /** Returns whether no other node can connect to this process: it is the only voter, without dynamic membership. */
    boolean isStandalone();

    /**
     * Asks for the activation of this node's version, if that is above {@link MountListener#automaticVersionMax}. It
     * becomes active once every voter and every connected observer runs it. The request lapses after three seconds, so
     * repeat it while it is needed.
     */
    void requestVersion();

    /** Returns why the peer list makes this node fail its readiness check, with the remedy, or null. */
    @Nullable
    String peerListProblem();

    /** Returns a clause that names the nodes which hold the requested version back. */
    String describeInactiveVersion();

    /** Returns why the voters hold this mount's next version back, with the remedy. It is null if they do not, or if this node is not ready. */
    @Nullable
    String heldUpgrade();

    /** Returns whether the node has caught up since its start. Until then, its state may be empty or a step of the replay. */
    boolean hasCaughtUp();

    /** Returns whether the node's state must not be used; see {@link ClusterAdmin#suspendedReason}. */
    boolean isSuspended();

    /**
     * Returns whether this node leads, and the given voter or observer follows it and was heard from within a follower
     * timeout. A peer whose state machine is stalled or out of service does not count. The default knows only the
     * voters, and nothing of their state machines.
     */
    boolean isFollowedBy(PeerId peer);

    /**
     * Proposes an encoded command. It waits, up to its deadline, until version {@code since} of the mount is active.
     *
     * @return completes with the state machine's result, or fails like {@link ZabNode#propose}
     */
    CompletableFuture<@Nullable Object> propose(byte[] command, int since, Duration deadline, Lane lane);

    /** Like {@link #propose}, and also returns the command's zxid. */
    CompletableFuture<AppliedCommand<@Nullable Object>> proposeWithZxid(
            byte[] command, int since, Duration deadline, Lane lane);

    /**
     * Starts the operations of {@link Lane#BUFFERED} together. It is for a library's own event loop: the calling thread may
     * do the protocol's work, which calls listeners and completes futures, so it must hold no lock. It never waits.
     */
    void flush();

    /** Like {@link ZabNode#readBarrier(Duration)}, on the given lane. */
    CompletableFuture<Zxid> readBarrier(Duration deadline, Lane lane);

    /** Implements {@link Mount#query}. */
    <T extends @Nullable Object> CompletableFuture<T> query(
            Callable<QueryView<T>> opener, Duration deadline, Executor executor);

    /**
     * Like {@link #readBarrier} on {@link Lane#CONTROL}, but overtakes a backlog of commands and reads. It waits for every {@linkplain
     * MountListener#leaseThreats threat} that was committed before the call, so the rest of the state may be stale. If it is called
     * several times per lease, it also waits for what the leader had applied one lease ago.
     *
     * @param lease the duration of the lease that the caller renews, which is also the deadline
     * @return completes with a zxid that this node has applied
     */
    CompletableFuture<Zxid> leaseBarrier(Duration lease);

    /**
     * Returns how far the completed {@linkplain #leaseBarrier lease barriers} may have overtaken the log. No node had applied a
     * command after both this position and this node's state when any of them began.
     */
    Zxid leaseIndex();

    /**
     * Stops the node because the library cannot go on, for example because one of its threads has died. The node is then
     * neither live nor ready, and calls {@link NodeListener#onFatalError}. It neither waits nor throws, and has no effect
     * on a stopped node.
     */
    void fail(Throwable cause);

    /** Rewrites a phrase that names settings, as {@link ZabNodeBuilder#settingNames} asks. */
    String nameSettings(String message);

    /**
     * Makes this node look for a new leader after this much silence, if that is below its follower timeout. It is for a
     * library whose clients cannot wait that long. It replaces any earlier limit, and is at least five heartbeats.
     */
    void limitLeaderSilence(Duration limit);
}
