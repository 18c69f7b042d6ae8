package io.zab.testkit.cluster;

import io.zab.Members;
import io.zab.NotAppliedException;
import io.zab.StateMachine;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real nodes in this JVM, on an in-memory network and in-memory storage.
 *
 * {@snippet :
 * try (var cluster = TestCluster.start(3, node -> {
 *     var seats = Replicated.of(1, "seats", Seats.class);
 *     node.mount(seats.mount());
 *     return seats;
 * })) {
 *     cluster.kill(cluster.awaitLeader());
 *     Replicated<Seats> survivor = cluster.get(cluster.awaitLeader());
 *     survivor.execute(all -> all.book("A1", "ann")).get();
 *     assertThat(survivor.read().get().guests()).containsKey("A1");
 * }
 * }
 *
 * <p>Nodes have the ids 1 to {@code size}. Each start of a node is a new <em>incarnation</em>: the setup function runs
 * again, and the node recovers its state from the storage of the previous one.
 *
 * <p>Unless the setup function calls {@link ZabNodeBuilder#fixedVoters()}, a test can {@linkplain #addObserver add
 * observers} and {@linkplain #changeVoters change the voters}. Each added node gets the next id.
 *
 * <p>The defaults suit a busy build machine: a heartbeat of 100 ms, a follower timeout of 2 s, a leader timeout of 1.8
 * s and a proposal deadline of 30 s. Each {@code await} method waits up to 30 s, and then throws an
 * {@link AssertionError} that lists the status of every node. If the waiting thread is interrupted, it throws
 * {@link IllegalStateException} and keeps the interrupt status.
 *
 * <p>An unknown node id throws {@link IllegalArgumentException}. An action that does not fit the node's state, such as
 * killing a node that is down, throws {@link IllegalStateException}.
 *
 * <p>When replicas are compared, the collections of Guava, Vavr and similar libraries have these limits, unless they
 * implement the JDK's {@code Map} or {@code Collection}:
 *
 * <ul>
 *   <li>Lambdas and futures in them are skipped. So are listeners in the multimaps of Guava and Commons, in most maps
 *       and sets of Vavr and Scala, and in Vavr's vectors. A listener has no {@code hashCode} of its own, and
 *       implements a callback type such as {@code Runnable} or {@code SeatListener}.
 *   <li>Your other elements are compared as in a JDK collection. In a library's class, a mutable field that
 *       {@code equals} ignores may be skipped as a cache.
 *   <li>Only their sizes and the snapshots are compared if they lead to more than about 100,000 values, or to a
 *       thousand cyclic references.
 * </ul>
 *
 * <p>This class is thread-safe. Clusters are independent of each other, so tests may run in parallel.
 *
 * <p>A library's object in a state or a result is compared by the following:
 *
 * <ul>
 *   <li><b>Any {@code Map} or {@code Collection}, as in Kotlin, PCollections and fastutil.</b> Its contents.
 *   <li><b>A protobuf message, a Jackson tree or a Roaring bitmap.</b> Its contents.
 *   <li><b>Another collection of Guava, Vavr, Eclipse Collections, Commons Collections, HPPC, Trove, Bifurcan or
 *       Scala.</b> Its contents, within the limits above. Order matters in a list, a queue or a stack, but not in a
 *       map, a set or a multimap.
 *   <li><b>A priority queue of fastutil, a counter map of Agrona, or an object of org.json.</b> Its size.
 *   <li><b>Any other object with {@code equals}.</b> Its fields, or its {@code hashCode()} if they may hold caches.
 *   <li><b>Any other object without {@code equals}, such as a Caffeine cache or an iterator.</b> Nothing, so a
 *       difference is found only if it shows in a snapshot or a result.
 * </ul>
 *
 * <p>Make a replicated task a record, or give it {@code equals} and {@code hashCode}, to have it compared.
 *
 * @param <T> what the setup function returns for each node
 * @see ZabCluster
 */
public final class TestCluster<T extends @Nullable Object> implements AutoCloseable {
    private static final int SIZE_MAX = 15;

    private final Roster roster;
    private final ClusterNetwork network = new ClusterNetwork();
    private final ClusterNodes<T> nodes;
    private final ClusterWaits waits;

    private TestCluster(int size, BiFunction<Integer, ZabNodeBuilder, T> setup) {
        this.roster = new Roster(size);
        this.nodes = new ClusterNodes<>(roster, network, setup);
        this.waits = new ClusterWaits(nodes, roster, network);
    }

    /**
     * Starts a cluster that replicates one state machine. Returns once all nodes are ready.
     *
     * @param size the number of nodes, 1 to 15
     * @param stateMachine creates a new, empty state machine for each incarnation
     */
    public static <M extends StateMachine> TestCluster<M> start(int size, Supplier<M> stateMachine) {
        Objects.requireNonNull(stateMachine, "stateMachine");
        return start(size, (_, builder) -> {
            M machine = stateMachine.get();
            builder.stateMachine(machine);
            return machine;
        });
    }

    /**
     * Starts a cluster. Returns once all nodes are ready and all their mounts are active.
     *
     * @param size the number of nodes, 1 to 15
     * @param setup runs for each incarnation. It adds new mounts or a new state machine to the builder, and returns the
     *     value for {@link #get}. It may change any setting except the id, the peers and the transport, and must not
     *     start the node
     */
    public static <T extends @Nullable Object> TestCluster<T> start(int size, Function<ZabNodeBuilder, T> setup) {
        Objects.requireNonNull(setup, "setup");
        return start(size, (_, builder) -> setup.apply(builder));
    }

    /**
     * Like {@link #start(int, Function)}, with a setup function that also receives the node's id.
     *
     * @param size the number of nodes, 1 to 15
     * @param setup runs for each incarnation
     */
    public static <T extends @Nullable Object> TestCluster<T> start(
            int size, BiFunction<Integer, ZabNodeBuilder, T> setup) {
        if (size < 1 || size > SIZE_MAX) {
            throw new IllegalArgumentException("A test cluster cannot have " + size + " nodes. Use 1 to " + SIZE_MAX);
        }
        TestCluster<T> cluster = new TestCluster<>(size, Objects.requireNonNull(setup, "setup"));
        try {
            cluster.ids().forEach(cluster::start);
            cluster.ids().forEach(cluster::awaitReady);
            return cluster;
        } catch (Throwable t) {
            cluster.close();
            throw t;
        }
    }

    // ---- Nodes

    /** Returns the ids of all nodes, running or not, in ascending order. */
    public List<Integer> ids() {
        return roster.ids();
    }

    /** Returns the ids of all nodes except {@code id}, running or not, in ascending order. */
    public List<Integer> others(int id) {
        nodes.requireId(id);
        return ids().stream().filter(other -> other != id).toList();
    }

    /** Returns what the setup function returned for the node's latest incarnation, even if that has ended. */
    public T get(int id) {
        return nodes.incarnation(id).value();
    }

    /** Returns the node's latest incarnation, even if that has ended. */
    public ZabNode node(int id) {
        return nodes.incarnation(id).node();
    }

    /** Returns whether the node runs: it is not killed, stopped or paused, and has not stopped by itself. */
    public boolean isRunning(int id) {
        return nodes.incarnation(id).isRunning();
    }

    // ---- Membership

    /** Returns the ids of the voters after the last completed change, in ascending order. */
    public List<Integer> voters() {
        return nodes.voters();
    }

    /** Starts a new {@linkplain ZabNodeBuilder#observer() observer} and returns its id. Does not wait for it. */
    public synchronized int addObserver() {
        return nodes.add(Roster.Kind.OBSERVER, 1).getFirst();
    }

    /**
     * Starts new nodes that {@link #changeVoters} can make voters, and returns their ids. They are observers until
     * then. Start all nodes of one change in one call, so that they list each other. Does not wait for them.
     */
    public synchronized List<Integer> addSpares(int count) {
        if (count < 1 || count > SIZE_MAX) {
            throw new IllegalArgumentException("Cannot add " + count + " spare nodes. Add 1 to " + SIZE_MAX);
        }
        return nodes.add(Roster.Kind.SPARE, count);
    }

    /**
     * Sends a change to the leader and waits for it, repeating it after a leader change. The request asserts
     * {@link VoterChange#settingsUpdated()}, because each node starts with the current voters in its list.
     *
     * @return the members after the change
     * @throws NotAppliedException if the leader refuses the change
     */
    public Members changeVoters(VoterChange change) {
        return waits.changeVoters(Objects.requireNonNull(change, "change"));
    }

    /** Stops a node that is not a voter, unless it is down already, and discards it and its storage. */
    public synchronized void remove(int id) {
        nodes.remove(id);
    }

    // ---- Process faults

    /**
     * Ends a running or paused node as {@code kill -9} would.
     *
     * <p>The other nodes see their links reset, and then their connections refused. The node finishes no request and
     * does not transfer leadership. Its storage keeps everything that was written.
     *
     * <p>The node is then closed to release its threads. Its pending futures fail and its listeners are called, but
     * nothing that they propose is sent or stored.
     */
    public synchronized void kill(int id) {
        nodes.kill(id);
    }

    /** Stops a node gracefully with {@link ZabNode#close()}. A leader transfers its leadership first. */
    public synchronized void stop(int id) {
        nodes.stop(id);
    }

    /**
     * Starts a new incarnation of a killed or stopped node on its existing storage. Does not wait for it to become
     * ready, because there may be no quorum; see {@link #awaitReady}.
     */
    public synchronized void start(int id) {
        nodes.start(id);
    }

    /** {@linkplain #kill Kills} the node unless it is down already, and then {@linkplain #start(int) starts} it. */
    public synchronized void restart(int id) {
        if (!nodes.incarnation(id).hasEnded()) {
            kill(id);
        }
        start(id);
    }

    /**
     * Freezes a node until {@link #resume}, approximating {@code SIGSTOP}.
     *
     * <p>The node's protocol thread is held, and no message reaches or leaves the node. Its links stay up until another
     * node times out. It notices no timeout, changes no role and starts no proposal or read, not even a local one.
     * Deadlines do not fire, and {@link ZabNode#status()} keeps reporting the old role.
     *
     * <p>Everything else keeps running. The log, apply, snapshot and callback threads finish the work that they already
     * have. The clock advances. Threads of the application and of its mounts are not paused, so their timers fire.
     */
    public synchronized void pause(int id) {
        nodes.pause(id);
    }

    /** Lets a paused node continue. It receives what was sent to it meanwhile over links that are still up. */
    public synchronized void resume(int id) {
        nodes.resume(id);
    }

    // ---- Disaster recovery

    /**
     * Destroys the cluster and recovers it from a backup, as an operator would. Returns once all nodes are ready and all
     * their mounts are active.
     *
     * <p>It kills all nodes, discards their storage and ends all cuts. It then {@linkplain io.zab.Backups#restore
     * restores} the backup for the first voter, starts all nodes and adds the other voters again. New zxids exceed those
     * of the backup and all that this cluster has applied.
     *
     * <p>From then on, the nodes run with {@link ZabNodeBuilder#dynamicMembership()} and ignore a storage that the setup
     * function sets. The first voter keeps its data in a temporary directory, which {@link #close} deletes.
     *
     * @param backup a file from {@link io.zab.ClusterAdmin#backup} or a salvage, of this or any other cluster
     * @throws io.zab.ZabException if the file is missing, corrupt or truncated, which leaves the cluster untouched, or
     *     if the new state machines cannot restore it
     * @throws IllegalStateException if the cluster has more than 9 voters
     */
    public void restore(Path backup) {
        Objects.requireNonNull(backup, "backup");
        List<Integer> voters;
        synchronized (this) {
            voters = nodes.restore(backup);
        }
        awaitReady(voters.getFirst());
        changeVoters(VoterChange.create().add(voters.stream().mapToInt(id -> id).toArray()));
        synchronized (this) {
            nodes.onRestored();
        }
        ids().forEach(this::awaitReady);
    }

    // ---- Network faults

    /** Cuts one node off from all others. It is the same as {@link #partition} with one id. */
    public void isolate(int id) {
        partition(id);
    }

    /**
     * Cuts the given nodes off from all others, in both directions, until {@link #heal}. Partitions add up and survive
     * restarts.
     *
     * <p>The cut is silent, so nodes detect it by their timeouts. Messages are held back, as TCP would hold them. When
     * one side closes a link, the other side sees a reset, but no connection across the cut is ever refused.
     *
     * @param side the nodes on one side of the partition; at least one, and not all
     */
    public synchronized void partition(int... side) {
        nodes.requireOpen();
        Set<Integer> inside = new HashSet<>();
        for (int id : side) {
            nodes.requireId(id);
            inside.add(id);
        }
        if (inside.isEmpty() || inside.size() == ids().size()) {
            throw new IllegalArgumentException(
                    "A partition needs nodes on both sides, but one side is " + inside + " of the nodes " + ids());
        }
        network.partition(inside);
    }

    /**
     * Holds back the messages from one node to another until {@link #heal}. The other direction keeps working. A leader at either
     * end gives way to a third voter after the follower timeout. With {@code transferOnPoorLinks(false)} it stays.
     */
    public synchronized void cutOneWay(int from, int to) {
        nodes.requireOpen();
        nodes.requireId(from);
        nodes.requireId(to);
        if (from == to) {
            throw new IllegalArgumentException("Cannot cut node " + from + " off from itself. Name two nodes");
        }
        network.cutOneWay(from, to);
    }

    /** Ends all partitions and one-way cuts. Paused nodes stay paused. */
    public synchronized void heal() {
        nodes.requireOpen();
        network.heal();
    }

    // ---- Waiting

    /**
     * Waits until a ready leader has a quorum of running, ready nodes that it can reach, and returns its id. A leader
     * that was just killed, paused or cut off is never returned, even if it has not noticed yet.
     */
    public int awaitLeader() {
        return waits.awaitLeader();
    }

    /**
     * Waits until a node is ready and all its mounts are active.
     *
     * @throws io.zab.ZabException if the node has stopped
     */
    public void awaitReady(int id) {
        waits.awaitReady(id);
    }

    /**
     * Waits until there is a leader and all running nodes have applied its whole log. Heal partitions first.
     *
     * @return the zxid that all running nodes have applied
     * @throws AssertionError at once if a node has stopped because of a failure, such as an exception in its state
     *     machine
     */
    public Zxid awaitConverged() {
        return waits.awaitConverged();
    }

    /** Waits until {@code condition} returns true. An exception from it ends the wait. */
    public void await(Callable<Boolean> condition) {
        await("the condition", condition);
    }

    /** Like {@link #await(Callable)}, with a description of the awaited event for the timeout message. */
    public void await(String description, Callable<Boolean> condition) {
        await(description, ClusterWaits.WAIT, condition);
    }

    /** Like {@link #await(String, Callable)}, with its own timeout. The condition is checked at least once. */
    public void await(String description, Duration timeout, Callable<Boolean> condition) {
        Objects.requireNonNull(description, "description");
        Objects.requireNonNull(timeout, "timeout");
        Objects.requireNonNull(condition, "condition");
        waits.poll(description, timeout, () -> condition.call() ? description : null);
    }

    // ---- Assertions

    /**
     * Asserts that all running nodes have the same state at the same zxid, in the state machine and in every mount. It
     * first waits like {@link #awaitConverged}, so stop writing.
     *
     * <p>A state machine's own {@linkplain io.zab.ComparableState#replicaDigest digest} decides, among the nodes with the
     * same digest version. Without one, replicas agree if their snapshots are equal, or else their fields, as in
     * {@link #assertStateSurvivesRestore}. A {@code HashMap} therefore needs no digest.
     *
     * @throws AssertionError that names the nodes, the mount and, without a digest, the field
     * @throws IllegalStateException if only one node runs
     */
    public void assertReplicasAgree() {
        new ReplicaChecks(nodes, waits).assertAgree();
    }

    /**
     * Asserts that every state machine and mount of each running node has the same state after a snapshot and a
     * restore. Call it after commands that change every field. It first waits like {@link #awaitConverged}.
     *
     * <p>The nodes are not changed. The setup function runs up to hundreds of times, with builders that are never started.
     * The new state machines restore the nodes' snapshots, and then that of the initial state, which finds a {@code restore}
     * that does not clear. They also apply the test's transactions, up to the first 10,000 or 8 MiB, while a snapshot is
     * open, and again after restoring it. That finds a snapshot that reads the live state, and a restored state that behaves
     * differently. It repeats any side effects of {@code apply}. A copy that takes more than 10 s is interrupted, with a warning.
     * An initial state that cannot be written or restored only causes a warning too. So does a different result, if the state
     * machine has a transient field or its own digest.
     *
     * <p>A state machine's own {@linkplain io.zab.ComparableState#replicaDigest digest} decides, so state that it omits
     * is not checked. With a digest from {@code StateDigest.ofSnapshot}, the fields are compared recursively, which also finds a field that the snapshot
     * omits. That ignores the order of maps and sets, lambdas, loggers, and JDK types other than values and collections.
     * Mark caches and other local fields as {@code transient}.
     *
     * <p>The copies of an {@linkplain io.zab.OnDiskState on-disk state machine} get temporary folders and 120 s. They are compared
     * by their results, digests and snapshots.
     *
     * @throws AssertionError if the states differ, or {@code restore} throws or leaves bytes unread
     */
    public void assertStateSurvivesRestore() {
        new ReplicaChecks(nodes, waits).assertSurviveRestore();
    }

    /**
     * Asserts that a crash leaves an {@linkplain io.zab.OnDiskState on-disk state machine} exactly at its last commit. Call it
     * after commands of every kind. It first waits like {@link #awaitConverged}.
     *
     * <p>The nodes are not changed. New state machines apply the test's transactions, as in {@link #assertStateSurvivesRestore}.
     * Others open copies of the database's files from before, during and after a commit. That finds auto-commit in
     * {@code apply}, a {@code close} that commits, a cache that {@code open} does not rebuild, and a bookmark that is stored late,
     * in a file of its own, or in a second transaction that the database appends to a file.
     *
     * <p>It cannot prove that {@code sync} reaches the disk. It also misses a database that commits on a timer or when its buffer
     * is full, and a second transaction that overwrites a file or is flushed together with the first.
     *
     * @throws AssertionError that names the mistake
     * @throws IllegalStateException if no state machine is on disk, or no command has changed it
     */
    public void assertStateSurvivesCrash() {
        new ReplicaChecks(nodes, waits).assertSurviveCrash();
    }

    // ---- Lifecycle

    /** Kills all nodes and waits for their threads to end. Idempotent. */
    @Override
    public synchronized void close() {
        nodes.close();
    }

    /** Returns the status of every node and the network faults, one per line. */
    @Override
    public String toString() {
        return nodes.toString();
    }
}
