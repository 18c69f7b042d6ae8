package io.zab.recipes.internal;

import io.zab.Codec;
import io.zab.FailoverStep;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NodeStatus;
import io.zab.OverloadedException;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StartException;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.concurrent.StageExecutor;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.client.RecipeHost;
import io.zab.recipes.internal.state.Application;
import io.zab.recipes.internal.state.NameOrigins.Origin;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.transport.Waiting;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an {@link Engine} on a real node. It is the mount's state machine and listener, and owns the timer thread.
 *
 * <p>The node's protocol thread must not wait for the client's monitor. So events and completions go through an inbox
 * to the timer thread, except for results that arrive on the apply thread, which takes the monitor for every record
 * anyway.
 */
public final class RecipeMount implements RecipeHost, MountListener, TypedStateMachine<byte[], Object> {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final int MOUNT_ID = 256;
    private static final int DEFAULT_LEASE_TIMEOUTS = 3;
    private static final long TASKS_STOP_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Nothing depends on this limit. It bounds the harm of a missed wake-up. */
    private static final long SLEEP_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Alarms get a turn after this many events, so that a stream of failed requests cannot stop the lease's renewal. */
    private static final int EVENTS_PER_POLL = 64;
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

    private final CoordinationOptions options;
    private final CallbackPool callbacks;
    private final Engine engine;
    private final RecipeClient client;
    /** Bounded by the node's permits and by the rate of its role changes. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private final Thread timer = new Thread(this::runTimer);
    private volatile @Nullable MountHost host;
    private volatile @Nullable Thread applyThread;
    private volatile long appliedZxid;
    private volatile boolean stopped;
    /** Repeats the timer thread's permit, which a wait for a lock may consume. */
    private volatile boolean woken;

    public RecipeMount(CoordinationOptions options) {
        this.options = options;
        this.callbacks = new CallbackPool(options.executor().orElse(null), this::fail, this::wakeUp);
        this.engine = new Engine(this);
        this.client = engine.client();
        client.setApplication(new Application(options.application(), options.formerApplication(), options.namespace()));
        client.setOrigin(new Origin(!options.usesDefaultApplication()));
    }

    public Engine engine() {
        return engine;
    }

    /** Creates the mount. To be called once. */
    public Mount<?, ?, ?> mount() {
        return Mount.withListener(MOUNT_ID, "recipes", ReplicatedState.VERSION, RAW, this, this);
    }

    private MountHost host() {
        return Objects.requireNonNull(host);
    }

    // ---- State machine

    @Override
    public Object apply(byte[] record, Transaction transaction) {
        applyThread = Thread.currentThread();
        appliedZxid = transaction.zxid().value();
        return client.apply(record, transaction);
    }

    @Override
    public Snapshot snapshot() {
        return client.snapshot();
    }

    /** The log decides the snapshot's format, so all releases write the same bytes. Raise the version if that changes. */
    @Override
    public StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot());
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        applyThread = Thread.currentThread();
        client.restore(in);
        synchronized (client) {
            appliedZxid = client.state().zxid();
        }
    }

    // ---- RecipeHost

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return options.clock().millis();
    }

    @Override
    public Set<Integer> voters() {
        return host().node().admin().members().voters().stream()
                .map(PeerId::value)
                .collect(Collectors.toSet());
    }

    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        CompletableFuture<?> future = host().propose(record, ReplicatedState.versionOf(record), deadline, lane);
        OverloadedException overload = lane == MountHost.Lane.DIRECT_WAITING ? overloadOf(future) : null;
        if (overload != null && ++REJECTIONS.get()[0] % DEFERRED_REJECTION_EVERY != 0) {
            throw overload;
        }
        forward(future, completion);
    }

    /** The node reports such a rejection before {@code propose} returns. */
    private static @Nullable OverloadedException overloadOf(CompletableFuture<?> future) {
        return future.isCompletedExceptionally()
                        && future.handle((result, failure) -> failure).join() instanceof OverloadedException overload
                ? overload
                : null;
    }

    @Override
    public boolean tryPropose(byte[] record, Duration deadline, Completion completion) {
        CompletableFuture<?> future =
                host().propose(record, ReplicatedState.versionOf(record), deadline, MountHost.Lane.PRIORITY);
        if (waitsForRoom() && overloadOf(future) != null) {
            return false;
        }
        forward(future, completion);
        return true;
    }

    @Override
    public CompletableFuture<?> proposeWithoutDeadline(byte[] record, MountHost.Lane lane) {
        return host().propose(record, ReplicatedState.versionOf(record), NEVER, lane);
    }

    @Override
    public boolean allowsBlocking() {
        return true;
    }

    @Override
    public boolean waitsForRoom() {
        return host().waitsForRoom();
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        forward(host().readBarrier(deadline, lane), completion);
    }

    private void forward(CompletableFuture<?> future, Completion completion) {
        var unused = future.whenComplete((result, failure) -> {
            try {
                if (failure == null && Thread.currentThread().equals(applyThread) && !Thread.holdsLock(client)) {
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
    public void dispatch(Runnable task) {
        callbacks.execute(task);
    }

    @Override
    public void dispatchInternal(Runnable task) {
        callbacks.executeInternal(task);
    }

    @Override
    public StageExecutor stageExecutor() {
        return callbacks.stageExecutor();
    }

    @Override
    public int callbackBacklog() {
        return callbacks.backlog();
    }

    @Override
    public void wakeUp() {
        woken = true;
        LockSupport.unpark(timer);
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
    public boolean isReachable(int peer) {
        return host().isFollowedBy(PeerId.of(peer));
    }

    // ---- Timer thread

    private void post(Runnable event) {
        inbox.add(event);
        if (stopped) {
            callbacks.executeInternal(this::drainInbox);
        } else {
            wakeUp();
        }
    }

    private void drainInbox() {
        runEvents(Integer.MAX_VALUE);
    }

    private void runEvents(int limit) {
        Runnable event;
        for (int count = 0; count < limit && (event = inbox.poll()) != null; count++) {
            runLocked(event);
        }
    }

    private void runLocked(Runnable action) {
        try {
            synchronized (client) {
                action.run();
            }
        } catch (Throwable e) {
            stopAfter(e);
        }
    }

    @Override
    public void fail(Throwable cause) {
        host().fail(cause);
    }

    /** The client's state is unknown now, so its holds must not stay valid. */
    private void stopAfter(Throwable failure) {
        fail(failure);
        client.close("the recipes of this node failed with " + failure);
    }

    private void runTimer() {
        while (!stopped) {
            runEvents(EVENTS_PER_POLL);
            woken = false;
            long wait = 0;
            try {
                wait = client.poll();
                wait = Math.min(wait, callbacks.growIfStalled(System.nanoTime()));
            } catch (Throwable e) {
                stopAfter(e);
            }
            if (!woken && inbox.isEmpty() && !stopped) {
                LockSupport.parkNanos(this, Math.min(wait, SLEEP_MAX_NANOS));
            }
            Thread.interrupted();
        }
    }

    // ---- Events of the node

    @Override
    public int automaticVersionMax() {
        return 1;
    }

    @Override
    public void onStart(MountHost started) {
        Duration follower = started.timeouts().followerTimeout();
        Duration lease = options.lease().orElse(follower.multipliedBy(DEFAULT_LEASE_TIMEOUTS));
        if (lease.compareTo(follower.multipliedBy(2)) < 0) {
            throw new StartException("The recipes' lease(...) is " + lease.toMillis()
                    + " ms. It must be at least two follower timeouts, " + 2 * follower.toMillis()
                    + " ms, so that holds survive a leader change");
        }
        host = started;
        NodeStatus status = started.node().status();
        client.start(new Settings(
                status.id(),
                new SecureRandom().nextLong(),
                lease,
                options.releaseOnDisconnect(),
                started.timeouts(),
                started.proposeTimeout(),
                started::payloadBytesMax));
        String name = "zab-" + status.cluster() + "-" + status.id() + "-recipes";
        callbacks.name(name + "-callback");
        timer.setName(name);
        timer.setDaemon(true);
        timer.setUncaughtExceptionHandler((thread, failure) -> fail(failure));
        timer.start();
    }

    @Override
    public void onLeading(long epoch) {
        if (!isActive()) {
            // A new cluster starts with the newest version. The timer thread could ask too late for that.
            requestVersion();
        }
        post(() -> client.onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        post(client::onNotLeading);
    }

    @Override
    public void onFailoverStep(FailoverStep step) {
        PeerId peer = step.peer();
        if (step.kind() == FailoverStep.Kind.SYNCHRONISING && peer != null) {
            post(() -> client.onFollowerSync(peer.value()));
        }
    }

    @Override
    public void onPeerGone(PeerId peer) {
        long applied = appliedZxid;
        post(() -> client.onPeerGone(peer.value(), applied));
    }

    @Override
    public void onFatalError(Throwable cause) {
        post(() -> client.close("the node has stopped (" + cause.getMessage() + ")"));
    }

    @Override
    public void onClosing() {
        client.close("the node is closed");
        boolean tasksStopped = Waiting.uninterruptibly(System.nanoTime() + TASKS_STOP_NANOS, this::awaitManagedTasks);
        if (tasksStopped) {
            client.endSession();
        } else {
            LOG.warn(
                    "An election task, job or work item did not stop within a second of close(). The session is left to expire");
        }
    }

    private boolean awaitManagedTasks(long nanos) throws InterruptedException {
        long until = System.nanoTime() + nanos;
        synchronized (client) {
            while (client.hasManagedTasks() && until - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(client, until - System.nanoTime());
            }
            return !client.hasManagedTasks();
        }
    }

    @Override
    public void onClosed() {
        if (host == null) {
            return;
        }
        client.close("the node is closed");
        stopped = true;
        wakeUp();
        long until = System.nanoTime() + TASKS_STOP_NANOS;
        Waiting.forEnd(timer, until);
        drainInbox();
        engine.electionThreads().stream()
                .filter(thread -> !thread.equals(Thread.currentThread()))
                .forEach(thread -> Waiting.forEnd(thread, until));
        callbacks.close();
    }
}
