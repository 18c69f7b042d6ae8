package io.zab.recipes.internal.node;

import io.zab.Codec;
import io.zab.FailoverStep;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.PeerId;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StartException;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.heap.SharedHeap;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.Threats;
import io.zab.recipes.internal.node.console.LargestUser;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.LocalProcess;
import io.zab.recipes.internal.process.LossCause;
import io.zab.recipes.internal.process.Recipe;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.RecipeThreads;
import io.zab.recipes.internal.state.Sessions;
import io.zab.runtime.request.FootprintHost;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link RecipeNode} on a real node. It is the mount's state machine and listener.
 *
 * <p>The node's protocol thread must not wait for the monitor. So events and completions go through an inbox
 * to the timer thread, except for results that arrive on the apply thread, which takes the monitor for every record
 * anyway.
 */
public final class RecipeMount extends RecipeThreads
        implements RecipeHost, SizedState, MountListener, TypedStateMachine<byte[], Object> {
    private static final int MOUNT_ID = 256;
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final int DEFAULT_LEASE_TIMEOUTS = 3;
    /**
     * A rejected write fails in its caller's thread, or rejections would crowd out the other callbacks. One in this many
     * takes the usual way, so that a stage which retries at once cannot overflow its stack.
     */
    private static final int DEFERRED_REJECTION_EVERY = 32;

    private static final ThreadLocal<int[]> REJECTIONS = ThreadLocal.withInitial(() -> new int[1]);

    /** Passes records through undecoded, so that the state machine can refuse a malformed one instead of stopping. */
    private static final Codec<byte[]> RAW = new Codec<>() {
        @Override
        public void write(byte[] value, DataOutput out) throws IOException {
            out.write(value);
        }

        @Override
        public byte[] read(DataInput in) throws IOException {
            throw new IOException("a raw record has no length of its own");
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    };

    private final RecipeNode recipes;
    private final RecipeProcess process;
    private volatile @Nullable MountHost host;
    private volatile @Nullable Thread applyThread;
    private volatile @Nullable CpuWait applyCpu;
    private volatile long appliedZxid;

    /** When the node last became ready, if it is ready. */
    private volatile long readySince = System.nanoTime();

    private volatile int self;
    private volatile boolean hasOwnSession;
    private volatile boolean hasOtherSessions;

    public RecipeMount(CoordinationOptions options) {
        super(options);
        this.recipes = new RecipeNode(this);
        this.process = recipes.process();
        identify(process);
        LargestUser largest = new LargestUser(recipes);
        process.setExplainer(refusal -> largest.explain(refusal, options.namespace()));
    }

    @Override
    public Engine engine() {
        return recipes.engine();
    }

    /** Creates the mount. To be called once. */
    public Mount<?, ?, ?> mount() {
        return Mount.withListener(MOUNT_ID, "recipes", Records.VERSION, RAW, this, this);
    }

    private MountHost host() {
        return Objects.requireNonNull(host);
    }

    // ---- State machine

    @Override
    public Object apply(byte[] record, Transaction transaction) {
        applyThread = Thread.currentThread();
        if (applyCpu == null) {
            applyCpu = CpuWait.ofCurrentThread();
        }
        appliedZxid = transaction.zxid().value();
        Object result = recipes.apply(record, transaction);
        publishSessions();
        return result;
    }

    /** The protocol thread asks for them, and must not wait for the monitor. */
    private void publishSessions() {
        Sessions sessions = recipes.state().sessions();
        hasOwnSession = sessions.hasSession(self);
        hasOtherSessions = sessions.peerCount() > (hasOwnSession ? 1 : 0);
    }

    @Override
    public Snapshot snapshot() {
        return recipes.snapshot();
    }

    @Override
    public long stateBytes() {
        return recipes.state().usedBytes();
    }

    /** The log decides the snapshot's format, so all releases write the same bytes. Raise the version if that changes. */
    @Override
    public StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot());
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        applyThread = Thread.currentThread();
        recipes.restore(in);
        synchronized (process) {
            appliedZxid = recipes.state().zxid();
            publishSessions();
        }
    }

    // ---- RecipeHost

    @Override
    public long heapBytes() {
        return HEAP_BYTES;
    }

    @Override
    public long usedHeapBytes() {
        // The heap may grow or shrink between the calls.
        Runtime jvm = Runtime.getRuntime();
        long total = jvm.totalMemory();
        long free = jvm.freeMemory();
        return Math.max(total, jvm.totalMemory()) - free;
    }

    @Override
    public void collectGarbage(Runnable then) {
        // A concurrent collector blocks only the caller, so that must not hold the monitor.
        dispatchInternal(() -> {
            System.gc();
            post(then);
        });
    }

    @Override
    public OptionalLong heapCapacity() {
        return options.heapCapacity();
    }

    @Override
    public Set<Integer> voters() {
        return host().node().admin().members().voters().stream()
                .map(PeerId::value)
                .collect(Collectors.toSet());
    }

    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        CompletableFuture<?> future = submit(record, deadline, lane);
        OverloadedException overload = lane == MountHost.Lane.DIRECT_WAITING ? overloadOf(future) : null;
        if (overload == null) {
            forward(future, completion);
        } else if (++REJECTIONS.get()[0] % DEFERRED_REJECTION_EVERY == 0) {
            deferRejection(() -> completion.complete(null, overload));
        } else {
            throw overload;
        }
    }

    private CompletableFuture<?> submit(byte[] record, Duration deadline, MountHost.Lane lane) {
        int version = Records.versionOf(record);
        return host() instanceof FootprintHost node
                ? node.propose(record, version, deadline, lane, () -> Footprints.of(record))
                : host().propose(record, version, deadline, lane);
    }

    /** The node reports such a rejection before {@code propose} returns. */
    private static @Nullable OverloadedException overloadOf(CompletableFuture<?> future) {
        return future.isCompletedExceptionally()
                        && future.handle((_, failure) -> failure).join() instanceof OverloadedException overload
                ? overload
                : null;
    }

    @Override
    public boolean tryPropose(byte[] record, Duration deadline, Completion completion) {
        CompletableFuture<?> future = submit(record, deadline, MountHost.Lane.PRIORITY);
        if (waitsForRoom() && overloadOf(future) != null) {
            return false;
        }
        forward(future, completion);
        return true;
    }

    @Override
    public CompletableFuture<?> proposeWithoutDeadline(byte[] record, MountHost.Lane lane) {
        return submit(record, NEVER, lane);
    }

    @Override
    public @Nullable NotAppliedException refuseInApply() {
        MountHost started = host;
        return started == null ? null : started.refuseInApply();
    }

    @Override
    public boolean waitsForRoom() {
        return host().waitsForRoom();
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        forward(host().readBarrier(deadline, lane), completion);
    }

    @Override
    public void leaseBarrier(Duration lease, Completion completion) {
        forward(host().leaseBarrier(lease), completion);
    }

    @Override
    public long leaseIndex() {
        return host().leaseIndex().value();
    }

    @Override
    public void warmUp(Recipe recipe) {
        Warmup.runOnce(recipe);
    }

    @Override
    public long cpuWaitNanos() {
        CpuWait known = applyCpu;
        return known == null ? 0 : known.nanos();
    }

    @Override
    public LossCause outageCause() {
        NodeStatus status = host().node().status();
        // A node that receives the log too slowly stays ready. One that has only just regained its quorum is ready too.
        boolean servedMeanwhile = status.ready()
                && System.nanoTime() - readySince >= process.settings().lease().toNanos() / 3;
        boolean appliesLate = status.leader() != null && status.appliedZxid().isBefore(status.committedZxid());
        return servedMeanwhile || appliesLate ? LossCause.LAG : LossCause.NO_QUORUM;
    }

    private void forward(CompletableFuture<?> future, Completion completion) {
        var _ = future.whenComplete((result, failure) -> {
            try {
                if (failure == null && Thread.currentThread().equals(applyThread) && !Thread.holdsLock(process)) {
                    runLocked(() -> completion.complete(result, null));
                } else {
                    post(() -> completion.complete(result, failure));
                }
            } catch (Throwable t) {
                fail(t);
            }
        });
    }

    @Override
    public boolean isActive() {
        return host().activeVersion() > 0;
    }

    @Override
    public int activeVersion() {
        MountHost started = host;
        return started == null ? 0 : started.activeVersion();
    }

    @Override
    public @Nullable String notReadyReason() {
        MountHost started = host;
        return started == null ? null : started.node().status().notReadyReason();
    }

    @Override
    public boolean hasCaughtUp() {
        MountHost started = host;
        return started != null && started.hasCaughtUp();
    }

    @Override
    public boolean isSuspended() {
        MountHost started = host;
        return started != null && started.isSuspended();
    }

    @Override
    public boolean isStandalone() {
        return host().isStandalone();
    }

    @Override
    public void requestVersion() {
        host().requestVersion();
    }

    @Override
    public String describeInactiveVersion() {
        return host().describeInactiveVersion();
    }

    @Override
    public @Nullable String heldUpgrade() {
        return host().heldUpgrade();
    }

    @Override
    public boolean isReachable(int peer) {
        return host().isFollowedBy(PeerId.of(peer));
    }

    @Override
    public void fail(Throwable cause) {
        host().fail(cause);
    }

    // ---- Events of the node

    @Override
    public int automaticVersionMax() {
        return 1;
    }

    @Override
    public Optional<String> outOfServiceReason() {
        return recipes.heap().outOfServiceReason();
    }

    /** A standalone node does not renew its own session. */
    @Override
    public boolean hasSessions() {
        return hasOtherSessions || (hasOwnSession && !isStandalone());
    }

    @Override
    public Optional<BiPredicate<PeerId, ByteBuffer>> leaseThreats() {
        Threats.warmUp();
        return Optional.of((proposer, record) -> Threats.threatens(self, proposer.value(), record));
    }

    @Override
    public void onStart(MountHost started) {
        Sessions.warmUp();
        Duration follower = started.timeouts().followerTimeout();
        Duration lease = options.lease().orElse(follower.multipliedBy(DEFAULT_LEASE_TIMEOUTS));
        if (lease.compareTo(follower.multipliedBy(2)) < 0) {
            throw new StartException("The recipes' lease(...) is " + lease.toMillis()
                    + " ms. It must be at least two follower timeouts, " + 2 * follower.toMillis()
                    + " ms, so that holds survive a leader change");
        }
        host = started;
        if (started instanceof SharedHeap.Owner owner) {
            owner.heap().shareWith(recipes.heap());
            recipes.heap().shareWith(owner.heap());
        }
        NodeStatus status = started.node().status();
        self = status.id().value();
        process.start(new Settings(
                status.id(),
                new SecureRandom().nextLong(),
                lease,
                options.releaseOnDisconnect(),
                started.timeouts(),
                started.proposeTimeout(),
                started::payloadBytesMax));
        process.runLocked(new InstanceReporter(recipes, LocalProcess::host, LocalProcess.VERSION)::start);
        startTimer("zab-" + status.cluster() + "-" + status.id() + "-recipes");
    }

    @Override
    public void onReady(boolean ready) {
        readySince = System.nanoTime();
    }

    @Override
    public void onLeading(long epoch) {
        if (!isActive()) {
            // A new cluster starts with the newest version. The timer thread could ask too late for that.
            requestVersion();
        }
        post(() -> recipes.onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        post(recipes::onNotLeading);
    }

    @Override
    public void onFailoverStep(FailoverStep step) {
        PeerId peer = step.peer();
        if (step.kind() == FailoverStep.Kind.SYNCHRONISING && peer != null) {
            post(() -> recipes.onFollowerSync(peer.value()));
        }
    }

    @Override
    public void onPeerGone(PeerId peer) {
        long applied = appliedZxid;
        post(() -> recipes.onPeerGone(peer.value(), applied));
    }

    @Override
    public void onFatalError(Throwable cause) {
        post(() -> process.close("the node has stopped (" + cause.getMessage() + ")"));
    }

    @Override
    public void onClosing() {
        endSession("the node is closed");
    }

    @Override
    public void onClosed() {
        if (host == null) {
            return;
        }
        process.close("the node is closed");
        stopThreads();
    }
}
