package io.zab.recipes.sim;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.ResultLostException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.concurrent.StageExecutor;
import io.zab.protocol.Outcome;
import io.zab.recipes.internal.DispatchingStages;
import io.zab.recipes.internal.format.command.Threats;
import io.zab.recipes.internal.node.InstanceReporter;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.gateway.Gateway;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.remote.RemoteHost;
import io.zab.runtime.compare.StateHash;
import io.zab.testkit.internal.sim.ProcessClient;
import io.zab.testkit.internal.sim.ProcessHost;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.Consumer;

/** The recipes of one simulated process. It does for an {@link Engine} what {@code RecipeMount} does on a real node. */
final class SimNode implements ProcessClient, RecipeHost {
    /** Hashing the snapshot costs more than all the rest of a run, so only every so many zxids get a full digest. */
    private static final int DIGEST_EVERY = 16;

    private static final long HOP_NANOS = 200_000;

    final LeaseBound leaseBound;

    long heapBytes = Long.MAX_VALUE;
    /** What each record costs the apply thread during the faults. */
    long applyNanos;

    private final RecipeRun run;
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    ProcessHost host;
    private RecipeNode recipes;
    private RecipeProcess process;
    private Gateway gateway;
    private RemoteHost remote;
    private Object lastResult;
    private long polls;
    private boolean closing;

    SimNode(RecipeRun run) {
        this.run = run;
        this.leaseBound = new LeaseBound(run, this);
    }

    /** Returns the recipes that the application uses. */
    Engine zab() {
        return remote == null ? recipes.engine() : remote.engine();
    }

    Gateway gateway() {
        return gateway;
    }

    RecipeNode server() {
        return recipes;
    }

    int id() {
        return host.peer().value();
    }

    boolean isAlive() {
        return !host.isDead();
    }

    /** Whether the application may still call the recipes. */
    boolean isOpen() {
        return isAlive() && !closing;
    }

    /** Runs application code after this time on the node's clock, unless the process ends first. */
    void after(long nanos, Runnable action) {
        host.after(nanos, () -> {
            action.run();
            run.rethrow();
        });
    }

    // ---- State machine

    @Override
    public byte[] apply(Transaction transaction) {
        ByteBuffer payload = transaction.payload().duplicate();
        byte[] record = new byte[payload.remaining() - Long.BYTES];
        payload.get(payload.position() + Long.BYTES, record);
        if (applyNanos > 0 && run.isLoaded()) {
            host.occupyApplyThread(applyNanos);
        }
        Object expected = run.resultOf(record, transaction);
        lastResult = recipes.apply(record, transaction);
        run.check(
                lastResult.equals(expected),
                "SameResults",
                "%s got %s at %s instead of %s",
                this,
                lastResult,
                transaction.zxid(),
                expected);
        return new byte[0];
    }

    @Override
    public Snapshot snapshot() {
        return recipes.snapshot();
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        run.count(recipes.state().zxid() == 0 ? Activity.RESTORES : Activity.CATCH_UPS);
        recipes.restore(in);
    }

    @Override
    public long digest(Zxid at) {
        return at.counter() % DIGEST_EVERY == 0
                ? contentsHash(recipes)
                : recipes.state().usedBytes();
    }

    /** The digest that real replicas compare, so a false alarm fails the run. */
    static long contentsHash(RecipeNode node) {
        try {
            return StateHash.of(node.snapshot(), () -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- Events of the process

    @Override
    public void start(ProcessHost started) {
        host = started;
        recipes = new RecipeNode(this);
        process = recipes.process();
        process.start(run.settings(host.peer()));
        new InstanceReporter(recipes, () -> "host", "test").start();
        if (run.hasClients()) {
            gateway = new Gateway(recipes, () -> "simulated", _ -> SimClient.RIGHTS, Integer.MAX_VALUE);
            if (!run.oneIn(4)) {
                remote = new SimClient(run, this, run.settings(host.peer())).host;
                remote.start();
            }
        }
        run.onStart(this);
    }

    @Override
    public boolean threatensLease(int proposer, ByteBuffer request) {
        return Threats.threatens(id(), proposer, request.position(request.position() + Long.BYTES));
    }

    @Override
    public void onLeading(long epoch) {
        post(() -> recipes.onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        post(recipes::onNotLeading);
    }

    @Override
    public void onFollowerSync(int peer) {
        post(() -> recipes.onFollowerSync(peer));
    }

    void onPeerGone(int peer) {
        long applied = recipes.state().zxid();
        post(() -> recipes.onPeerGone(peer, applied));
    }

    @Override
    public void onClosing() {
        closing = true;
        if (remote != null) {
            close(remote.engine().process());
        }
        close(process);
    }

    private static void close(RecipeProcess process) {
        process.close("the node is closed");
        if (!process.hasManagedTasks()) {
            process.endSession();
        }
    }

    /** Passes an event to the timer thread, which keeps their order. */
    private void post(Runnable event) {
        inbox.add(event);
        after(run.random.nextLong(HOP_NANOS), () -> locked(inbox.remove()));
    }

    private void locked(Runnable action) {
        synchronized (recipes.process()) {
            action.run();
        }
    }

    // ---- RecipeHost

    @Override
    public long nanoTime() {
        return host.clock();
    }

    @Override
    public long wallMillis() {
        return run.wallClocks.millisOf(id());
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public Set<Integer> voters() {
        return run.wallClocks.peers();
    }

    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        if (run.rejects(lane)) {
            post(() -> completion.complete(null, new OverloadedException("the node is saturated")));
            return;
        }
        leaseBound.onPropose(record);
        host.propose(
                record,
                deadline.toNanos(),
                () -> locked(() -> completion.complete(lastResult, null)),
                outcome -> post(() -> completion.complete(null, exception(counted(outcome)))));
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        host.read(
                deadline.toNanos(),
                () -> locked(() -> completion.complete(new Zxid(recipes.state().zxid()), null)),
                cause -> post(() -> completion.complete(null, exception(new Outcome.NotApplied(cause)))));
    }

    @Override
    public void leaseBarrier(Duration lease, Completion completion) {
        long began = nanoTime();
        Consumer<Zxid> check = run.renewals.begin(this);
        host.renew(
                lease.toNanos(),
                awaited -> {
                    check.accept(awaited);
                    leaseBound.onRead(began);
                    locked(() -> completion.complete(new Zxid(recipes.state().zxid()), null));
                },
                cause -> post(() -> completion.complete(null, exception(new Outcome.NotApplied(cause)))));
    }

    @Override
    public long leaseIndex() {
        return host.leaseIndex().value();
    }

    private Outcome counted(Outcome outcome) {
        if (!(outcome instanceof Outcome.NotApplied)) {
            run.count(outcome instanceof Outcome.Unknown ? Activity.UNKNOWN_OUTCOMES : Activity.LOST_RESULTS);
        }
        return outcome;
    }

    static ZabException exception(Outcome outcome) {
        if (outcome instanceof Outcome.NotApplied notApplied) {
            return notApplied.cause() == Outcome.Cause.DEADLINE
                    ? new DeadlinePassedException("the deadline passed")
                    : new NodeClosedException("the node is closed");
        }
        if (outcome instanceof Outcome.Unknown) {
            return new OutcomeUnknownException("the outcome is unknown");
        }
        return new ResultLostException("a snapshot includes the request");
    }

    /** Callbacks overtake each other, as on a thread pool, and a few are very late. */
    @Override
    public void dispatch(Runnable task) {
        after(run.isLoaded() && run.oneIn(40) ? run.upToLeases(1.5) : run.random.nextLong(HOP_NANOS), task);
    }

    @Override
    public StageExecutor stageExecutor() {
        return new DispatchingStages(this);
    }

    @Override
    public void wakeUp() {
        pollAfter(run.random.nextLong(HOP_NANOS));
    }

    private void pollAfter(long nanos) {
        long poll = ++polls;
        after(nanos, () -> {
            if (poll == polls) {
                long wait = Math.min(
                        process.poll(),
                        remote == null ? Long.MAX_VALUE : zab().process().poll());
                if (wait != Long.MAX_VALUE && (remote == null || poll == polls)) {
                    pollAfter(wait);
                }
            }
        });
    }

    @Override
    public int activeVersion() {
        return run.activeVersion();
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public boolean isReachable(int peer) {
        return host.hasHeardFrom(
                peer, process.settings().timeouts().followerTimeout().toNanos());
    }

    @Override
    public String toString() {
        return "peer " + id();
    }
}
