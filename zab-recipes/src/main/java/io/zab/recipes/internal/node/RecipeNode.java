package io.zab.recipes.internal.node;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.concurrent.Pinned;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.RecipeParts;
import io.zab.recipes.internal.state.ReplicatedState;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;

/**
 * The recipes of a node: the replicated state, the leader's duties and the process that reads that state. It has no thread
 * or clock, so the simulator runs it too. The process's monitor guards the state. The methods for the host take it themselves.
 */
public final class RecipeNode {
    private final QueueWarnings queueWarnings = new QueueWarnings(this);
    private final RecipeParts parts = RecipeParts.create(queueWarnings);
    private final ReplicatedState state = parts.state();
    private final NodeViews views = new NodeViews(this);
    private final RecipeProcess process;
    private final Engine engine;
    private final HeapMonitor heap;
    private final LeaderDuties leader;
    private final ShadowedNames names;
    private long applyBeganAt;

    public RecipeNode(RecipeHost host) {
        process = new RecipeProcess(host, views);
        leader = new LeaderDuties(this);
        heap = new HeapMonitor(this);
        process.observe(heap);
        process.observe(new LockKeySweeper(this));
        engine = new Engine(process);
        process.observe(new LeaderPlanning(this));
        process.observe(new TimedReleases(this));
        names = new ShadowedNames(process, parts);
    }

    /** Returns the node behind these recipes; empty if they belong to a client. */
    public static Optional<RecipeNode> find(Coordination zab) {
        return find(Engine.of(zab));
    }

    private static Optional<RecipeNode> find(Engine engine) {
        return engine.process().views() instanceof NodeViews own ? Optional.of(own.node) : Optional.empty();
    }

    /** @throws IllegalStateException if the recipes belong to a client */
    public static RecipeNode of(Coordination zab) {
        return of(Engine.of(zab));
    }

    public static RecipeNode of(Engine engine) {
        return find(engine)
                .orElseThrow(
                        () -> new IllegalStateException("A client has no copy of the cluster's state. Ask a server"));
    }

    public RecipeProcess process() {
        return process;
    }

    public Engine engine() {
        return engine;
    }

    public ReplicatedState state() {
        return state;
    }

    public RecipeParts parts() {
        return parts;
    }

    public HeapMonitor heap() {
        return heap;
    }

    public QueueWarnings queueWarnings() {
        return queueWarnings;
    }

    ShadowedNames names() {
        return names;
    }

    public boolean isLeading() {
        return leader.isLeading();
    }

    /** Returns the time that the current record has taken so far. */
    public long applyNanos() {
        return process.scheduler().now() - applyBeganAt;
    }

    public Answer answer(Query query) {
        process.assertLocked();
        return views.answer(query);
    }

    // ---- For the host

    public Object apply(byte[] record, Transaction transaction) {
        synchronized (process) {
            applyBeganAt = process.scheduler().now();
            Object result = Result.unwrap(state.apply(record, transaction));
            leader.afterChange(false);
            process.afterRecord();
            return result;
        }
    }

    public Snapshot snapshot() {
        synchronized (process) {
            return state.snapshot();
        }
    }

    /** If the heap is too small for both states, it drops the old one first, and all callers wait for the new one. */
    public void restore(DataInput in) throws IOException {
        if (Pinned.callLocked(process, heap::holdsTwoStates)) {
            readAndInstall(in);
            return;
        }
        process.runLockedForLong(() -> {
            state.discard();
            try {
                readAndInstall(in);
            } catch (IOException | RuntimeException | Error e) {
                process.close("the node could not restore a snapshot (" + e + ")");
                throw e;
            }
        });
    }

    private void readAndInstall(DataInput in) throws IOException {
        Runnable install = state.read(in, heap::beforeRestore);
        synchronized (process) {
            install.run();
            leader.afterChange(true);
            process.afterRestore();
        }
    }

    /** The node leads this epoch and has applied all earlier ones. */
    public void onLeading(long epoch) {
        synchronized (process) {
            leader.begin(epoch);
            process.onLeading();
        }
    }

    public void onNotLeading() {
        synchronized (process) {
            leader.end();
        }
    }

    /** The leader has begun to synchronise a follower. */
    public void onFollowerSync(int peer) {
        synchronized (process) {
            leader.onFollowerSync(peer);
        }
    }

    /** @param appliedZxid what this node had applied when the peer refused the connection */
    public void onPeerGone(int peer, long appliedZxid) {
        synchronized (process) {
            leader.onPeerGone(peer, appliedZxid);
        }
    }
}
