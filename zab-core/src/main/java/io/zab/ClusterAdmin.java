package io.zab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The operations that administer a cluster through one of its nodes. Get it from {@link ZabNode#admin()}.
 *
 * <p>All methods are thread-safe and return without blocking. Deadlines and callbacks work as for {@link ZabNode}.
 */
public interface ClusterAdmin {
    /**
     * Returns the members of the cluster as this node sees them. The call uses only local state, so the result is stale
     * on a node that is not ready.
     */
    Members members();

    /**
     * Returns the cluster id, or null until this node has joined a cluster. The id is a random UUID that a bootstrap or
     * a restore chooses. It never changes, and tells apart clusters that have the same name.
     *
     * @see ZabNodeBuilder#clusterId
     */
    @Nullable
    String clusterId();

    /**
     * Returns which of the cluster's data this node skips, or null if it has all of it. An observer skips the state
     * machines that it lacks, and then cannot become a voter or write a backup. When it is started with such a state
     * machine, it copies the state again, and may leave its earlier files in a {@linkplain NodeStatus#quarantine quarantine folder}.
     */
    @Nullable
    String incompleteReason();

    /**
     * Returns why this node may be unable to send a full copy of its {@linkplain OnDiskState database} to a new node, or null. The last
     * copy failed, {@code sync} or {@code writeTo} hangs, the disk lacks space, or its rows differ from a majority's. The node still serves.
     */
    @Nullable
    String fullCopyProblem();

    /**
     * Returns why this node rejects writes with a {@link StorageLowException}, and what to do, or null. Its disk is low, it has
     * lost files, or the voters that are reachable and have their files are no quorum. It still serves reads and backups.
     */
    @Nullable
    String storageProblem();

    /**
     * Returns the voters to which this voter has a poor link. Such a link has lost or delayed packets in most of the last 100
     * heartbeat intervals, or is cut although other nodes hear its other end. A voter that is down has no poor link, and
     * the links of observers are not measured.
     *
     * <p>With a heartbeat of up to 100 ms, a link is poor if in 8 of the last 10 seconds a ping was 90 ms later than
     * usual on that link, or the link was cut. If a third voter reaches the other end, a cut counts after the follower
     * timeout, and at least 1 s. The log warns once a minute, and reports the recovery at INFO within a minute. The
     * detection has these limits:
     *
     * <ul>
     *   <li>A constant delay counts as distance after five minutes, or once either node has restarted. The warning and
     *       the alert then end, although the delay remains.
     *   <li>A saturated link and a lack of CPU also make pings late. So does a clock that is slewed by 90 ms within
     *       five minutes, or has stood still, as in a suspended machine.
     *   <li>Only a third running voter can tell a cut link from a node that is down.
     *   <li>A link that drops only large packets is named while one of its ends leads, because followers exchange none.
     *   <li>Loss and delay are detected only between nodes whose transports carry timed pings.
     * </ul>
     *
     * @see NodeStatus.Peer#error()
     */
    Set<PeerId> poorLinks();

    /**
     * Returns the address of each of the {@link #members()} that listens: the one that it announced, or else the one in
     * this node's {@code peers(...)}.
     */
    SortedMap<PeerId, PeerAddress> addresses();

    /**
     * Returns, on the leader, the progress of each connected observer, ordered by id. Other nodes do not know it and
     * return an empty list.
     */
    List<NodeStatus.Peer> observerProgress();

    /**
     * Adds, removes or replaces voters. Call it on any node, which passes the request to the leader.
     *
     * <p>No voter may run with {@link ZabNodeBuilder#fixedVoters()}. Start each new node first, with an empty
     * data directory and with the current and the new voters in its {@code peers(...)}. It catches up as an observer,
     * and the request waits for that. A removed voter is an observer until it is stopped, which is safe once the future
     * has completed. A leader that removes itself completes the future and then transfers its leadership.
     *
     * <p>A change that is already in effect succeeds, so a request is always safe to repeat. The future fails with one
     * of these exceptions:
     *
     * <ul>
     *   <li>{@link NotAppliedException}: nothing was changed. There is no leader, the change is unsafe, or the
     *       deadline passed before it could start. The message names the node at fault and the remedy. If the
     *       transport carries no notes, the message names the leader to call instead.
     *   <li>{@link OutcomeUnknownException}: the change had started when the deadline passed or the leader
     *       was lost. It cannot be cancelled and may still take effect.
     * </ul>
     *
     * @param change the voters to add and to remove
     * @param deadline how long to wait, including the time that new nodes need to catch up
     * @return a future of the members after the change
     */
    CompletableFuture<Members> change(VoterChange change, Duration deadline);

    /**
     * Describes each permanent step that a connected voter's release asks for and that has not happened yet: a new mount, a
     * higher version of one, or a higher payload limit. Each text says what its step waits for. The result is stale on a
     * node that is not ready.
     */
    List<String> pendingUpgrade();

    /** Returns whether a voter holds a {@linkplain #pendingUpgrade pending step} back until an operator acts. */
    boolean isUpgradeHeld();

    /**
     * Takes the {@linkplain #pendingUpgrade pending steps}, including those that are {@linkplain ZabNodeBuilder#holdUpgrades
     * held back}. Call it on any node. <b>Afterwards the earlier release no longer starts.</b>
     *
     * <p>Every voter must be running with the new release, and no connected observer may have a lower version. The request
     * lapses two seconds after it has ended, so it never finishes a later upgrade.
     *
     * @return a future that completes once no step is pending. At the deadline it fails with an {@link
     *     OutcomeUnknownException} that names the remaining steps and the nodes that they wait for. It is safe to repeat
     */
    CompletableFuture<@Nullable Void> finishUpgrade(Duration deadline);

    /**
     * Writes a backup of the replicated state, including all mounts. It works on any complete node, and covers every transaction
     * that was acknowledged before this call. The node keeps serving. {@link Backups} verifies and restores the file.
     *
     * <p>The file appears only when it is complete and durable, and never replaces another. On POSIX file systems, only
     * its owner can access it. The view from {@link StateMachine#snapshot} may be written while the node writes another.
     *
     * <p>The future fails like that of {@link ZabNode#readBarrier(Duration)}, for example without a quorum. It also fails
     * with {@link OverloadedException} if four backups are running, and with {@link ZabException} if the file exists, cannot
     * be written, or would use up the {@link ZabNodeBuilder#diskReserve} on its disk. A failed backup leaves no file.
     *
     * <p>A database's view may hold a copy on the data disk. If that disk falls below its reserve while the backup's disk
     * hangs, the backup fails once a single write or fsync has taken 10 s plus four times the longest earlier one. A
     * backup syncs every 32 MiB. With less than twice the reserve free, it starts with smaller steps, so a share of
     * about 100 KiB/s suffices. If larger mounts precede the database, the first step can include their bytes.
     *
     * <p>A crash may leave a file {@code .zab-backup-*.tmp}, which the next backup into that directory deletes. Outside
     * Linux, or if another machine or container wrote it, it must first be unchanged for an hour.
     *
     * <p>The views of your own state machines run in order on one thread, with {@code integrityCheck()} last. They wait
     * for the backup's disk, at most until the deadline.
     *
     * <p>A call that hangs keeps one thread until the disk answers. Four such calls block further backups to their
     * directory, and 16 block all.
     *
     * @param file the file to create; it must not exist, but its directory must
     * @param deadline how long to wait for the backup
     * @return a future of the zxid up to which the backup holds the state
     */
    CompletableFuture<Zxid> backup(Path file, Duration deadline);

    /**
     * Makes all nodes take a snapshot, so that their next start replays no earlier record. It needs a quorum and is safe to
     * repeat.
     *
     * @return a future of the request's position, which completes when this node has stored its snapshot. It fails with
     *     {@link NotAppliedException} if that fails or the deadline passes
     */
    CompletableFuture<Zxid> takeSnapshot(Duration deadline);

    /**
     * Returns the latest comparison of the replicas since this node started, or null. The nodes compare by themselves
     * after a voter has restarted or received a snapshot, about as often as they take snapshots, and at most once a minute for new
     * observers. The last two wait at least 100 times as long as hashing the state took. The comparison at a start covers only the
     * {@linkplain StateDigest#of own digests} of the voters and the new node; a full one follows a minute or more later.
     */
    @Nullable
    ReplicaComparison lastComparison();

    /**
     * Compares the {@linkplain ComparableState#replicaDigest digests} of all replicas at one log position. It needs a
     * quorum, and waits three seconds for connected nodes that do not reply. It also scans and compares all rows of a
     * {@linkplain OnDiskState database}. A node whose view throws or hangs is reported as unchecked.
     *
     * @return a future of the result, which fails with {@link NotAppliedException} if there is none by the deadline
     */
    CompletableFuture<ReplicaComparison> compareReplicas(Duration deadline);

    /**
     * Replaces the state of all state machines of {@code node} with that of {@code source}. Call it on any node.
     *
     * <p>Both nodes must be running and connected to each other. While it copies, {@code node} serves no requests, but keeps
     * its log and its vote. It keeps its earlier state as a backup in the folder {@code replaced} of its data directory,
     * so it needs disk space for two snapshots. A database that cannot be read is kept as the folder {@code state/ID.replaced}.
     * A source that is out of service or in the minority is refused.
     *
     * @return a future of a comparison after the repair. It fails with {@link NotAppliedException} if the state is
     *     unchanged, or else with {@link OutcomeUnknownException}. A repair is safe to repeat
     * @throws IllegalArgumentException if both nodes are the same
     */
    CompletableFuture<ReplicaComparison> repair(PeerId node, PeerId source, Duration deadline);

    /**
     * Like {@link #repair}, but accepts any source. Once a majority of the voters has its state, those nodes serve, and
     * outvote the others. Repeat it for each node that {@link ReplicaComparison#differingFrom} returns.
     */
    CompletableFuture<ReplicaComparison> forceRepair(PeerId node, PeerId source, Duration deadline);

    /**
     * Returns why this node rejects all proposals, reads and backups, or null if it does not. A node does so during its
     * {@link #repair}, and while it is {@linkplain StateDigest#of in the minority}, also after a restart. It is then live but
     * not ready, and {@link ZabNode#awaitMountsActive} does not wait.
     */
    @Nullable
    String suspendedReason();
}
