package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The model's view of one peer: its log, its accepted epoch and its applied state. */
public final class ModelPeer {
    record Pending(long number, StoreOp op, @Nullable ModelBatch batch) {}

    private final int id;
    final ModelLog submitted;
    final ModelLog durable;
    final Deque<Pending> pending = new ArrayDeque<>();
    Promise promised = Promise.NONE;
    Promise durablePromise = Promise.NONE;

    @Nullable
    StorageId storage;

    boolean impaired;
    boolean corrupt;
    boolean rolledBack;
    boolean markedRolledBack;
    PeerId peerId;
    boolean dialOnly;
    ModelBatch applied;
    Role role = Role.LOOKING;
    boolean alive;

    ModelPeer(int id, ModelBatch root) {
        this.id = id;
        this.peerId = PeerId.of(id);
        this.submitted = new ModelLog(root);
        this.durable = new ModelLog(root);
        this.applied = root;
    }

    /** Returns the number of the machine, which is normally the peer id. */
    public int id() {
        return id;
    }

    /** Returns the id that the latest process used. A dial-only observer may use the id of another machine. */
    public PeerId peerId() {
        return peerId;
    }

    /** Whether the latest process was a dial-only observer. */
    public boolean dialOnly() {
        return dialOnly;
    }

    /** Returns the log including operations that are not yet durable. */
    public ModelLog submitted() {
        return submitted;
    }

    /** Returns the log that survives any crash. */
    public ModelLog durable() {
        return durable;
    }

    /** Returns the latest accepted epoch, which may not be durable yet. */
    public Promise promised() {
        return promised;
    }

    /** Returns the latest durable accepted epoch. */
    public Promise durablePromise() {
        return durablePromise;
    }

    /** Returns the storage id of the directory, or null if there is none. */
    public @Nullable StorageId storage() {
        return storage;
    }

    /** Returns the last batch applied, directly or through a snapshot. */
    public ModelBatch applied() {
        return applied;
    }

    /** Returns the role that the peer last reported. */
    public Role role() {
        return role;
    }

    /** Whether the peer has a running process. */
    public boolean alive() {
        return alive;
    }

    /** Whether the directory is registered in the newest configuration of {@code history}. */
    public boolean isVoterIn(ModelBatch history) {
        Configuration newest = history.configuration();
        return storage != null && newest != null && newest.binds(PeerId.of(id), storage);
    }

    /** Whether the directory may be corrupt. The next start or read detects that, unless it is harmless. */
    public boolean corrupt() {
        return corrupt;
    }

    /**
     * Whether the directory is rolled back and not yet quarantined. It lacks later accepted epochs and acknowledged
     * records.
     */
    public boolean rolledBack() {
        return rolledBack;
    }

    /**
     * Whether the directory is corrupt, rolled back, or lost and not yet replaced. A replacement counts once it durably
     * holds a sealed configuration that registers it. The cluster tolerates as many impaired peers as failed ones.
     */
    public boolean impaired() {
        return impaired || corrupt || rolledBack;
    }

    void recoverIfRegistered() {
        ModelBatch tip = durable.tip();
        if (impaired && storage != null && tip.sealed()) {
            ModelBatch sealed = tip.sealedConfigured();
            Configuration configuration = sealed == null ? null : sealed.configuration();
            impaired = configuration == null || !configuration.binds(PeerId.of(id), storage);
        }
    }

    /** Whether the log and the accepted epoch are fully durable. */
    public boolean settled() {
        return submitted.tip() == durable.tip() && promised.equals(durablePromise);
    }

    /** Whether the history up to {@code batch} is durable. */
    public boolean holds(ModelBatch batch) {
        return durable.contains(batch);
    }

    @Override
    public String toString() {
        return "peer " + id + " (asked " + submitted.last() + ", durable " + durable.last() + ", accepted " + promised
                + ", durably accepted " + durablePromise + ", applied " + applied.last() + ", " + role + ")";
    }

    /** Returns the last applied zxid. */
    public Zxid appliedZxid() {
        return applied.last();
    }
}
