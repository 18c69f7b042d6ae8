package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.LogRecord;
import io.zab.message.RecordKind;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A batch and the history before it: one node in the tree of all histories. Each batch has exactly one object, so two
 * logs agree up to a batch exactly when they contain the same object.
 */
public final class ModelBatch {
    private final @Nullable ModelBatch parent;
    private final @Nullable Batch batch;
    private final int depth;
    private final Zxid last;
    private final int leader;
    private final boolean sealed;
    private final boolean seals;
    private final boolean ofClients;
    private final @Nullable ModelBatch configured;
    private final Zxid sealedConfiguration;
    private final @Nullable Configuration ownConfiguration;
    private int committedIn;

    private ModelBatch(@Nullable ModelBatch parent, @Nullable Batch batch, int leader) {
        this.parent = parent;
        this.batch = batch;
        this.leader = leader;
        this.depth = parent == null ? 0 : parent.depth + 1;
        this.last = batch == null ? Zxid.NONE : batch.last();
        Content content = new Content(parent);
        if (batch != null) {
            batch.forEach(content::see);
        }
        this.sealed = content.sealed;
        this.seals = content.seals;
        this.ofClients = content.ofClients;
        this.ownConfiguration = content.configuration;
        this.configured = ownConfiguration != null ? this : parent == null ? null : parent.configured;
        this.sealedConfiguration = content.sealedConfiguration;
    }

    static ModelBatch root() {
        return new ModelBatch(null, null, 0);
    }

    static ModelBatch after(ModelBatch parent, Batch batch, int leader) {
        return new ModelBatch(parent, batch, leader);
    }

    /** Returns the preceding batch, or null for the root. */
    public @Nullable ModelBatch parent() {
        return parent;
    }

    /** Returns the batch. Must not be called on the root. */
    public Batch batch() {
        if (batch == null) {
            throw new IllegalStateException("the empty history has no batch");
        }
        return batch;
    }

    /** Whether {@code bytes} equals this batch. Checks identity first, which is the common case. */
    @SuppressWarnings("ReferenceEquality")
    public boolean holds(Batch bytes) {
        return batch != null && (batch == bytes || batch.equals(bytes));
    }

    /** Returns the number of batches before this one. */
    public int depth() {
        return depth;
    }

    /** Returns the last zxid. */
    public Zxid last() {
        return last;
    }

    /** Returns the epoch. */
    public long epoch() {
        return last.epoch();
    }

    /** Returns the id of the leader that created the batch. */
    public int leader() {
        return leader;
    }

    /** Whether this is an epoch record. */
    public boolean isEpochRecord() {
        return batch != null && batch.first().counter() == 0;
    }

    /** Whether the history up to this batch contains a seal (rule B3). */
    public boolean sealed() {
        return sealed;
    }

    /** Whether this batch contains a seal. */
    public boolean seals() {
        return seals;
    }

    /** Whether this batch contains a client record: a registration record, a no-op or a transaction. */
    public boolean ofClients() {
        return ofClients;
    }

    /** Returns the newest configuration in the history up to this batch, or null. */
    public @Nullable Configuration configuration() {
        return configured == null ? null : configured.ownConfiguration;
    }

    /** Returns the batch that contains that configuration, or null. */
    public @Nullable ModelBatch configured() {
        return configured;
    }

    /**
     * Returns the zxid of the newest sealed configuration in the history up to this batch, or 0:0 if there is no seal.
     */
    public Zxid sealedConfiguration() {
        return sealedConfiguration;
    }

    /** Returns the batch that contains the newest sealed configuration, or null. */
    public @Nullable ModelBatch sealedConfigured() {
        ModelBatch at = configured;
        while (at != null && !at.last.equals(sealedConfiguration)) {
            at = at.parent == null ? null : at.parent.configured;
        }
        return at;
    }

    /**
     * Whether the sender's directory is a voting member for every peer with this history, whatever commits that peer
     * knows of. It must be registered in the newest sealed configuration and all later ones. Before the first seal,
     * every directory is.
     */
    public boolean countsForAll(Sender sender) {
        for (ModelBatch at = sealed ? configured : null;
                at != null;
                at = at.parent == null ? null : at.parent.configured) {
            Configuration configuration = at.configuration();
            if (configuration != null && !configuration.binds(sender.peer().peerId(), sender.storage())) {
                return false;
            }
            if (at.last.equals(sealedConfiguration)) {
                return true;
            }
        }
        return true;
    }

    /** Whether this is a configuration change after bootstrap. */
    public boolean rebinds() {
        return ownConfiguration != null && !isEpochRecord();
    }

    /** Returns the ids in the newest configuration of the history up to this batch, or none. */
    public Set<PeerId> voters() {
        Configuration newest = configuration();
        return newest == null ? Collections.emptySet() : newest.voters().keySet();
    }

    /** Whether this is a configuration that lists other ids than the previous one. */
    public boolean changesVoters() {
        return rebinds() && parent != null && !voters().equals(parent.voters());
    }

    /** Returns the history before the newest configuration if that is a voter change without a seal, otherwise null. */
    public @Nullable ModelBatch beforePendingChange() {
        return configured != null && configured.changesVoters() && !configured.last.equals(sealedConfiguration)
                ? configured.parent
                : null;
    }

    /** Returns the epoch that first committed this batch, or 0 if it is not committed. */
    public int committedIn() {
        return committedIn;
    }

    void committedIn(long epoch) {
        committedIn = (int) epoch;
    }

    /** Whether {@code other} is in the history that ends with this batch. */
    public boolean hasBefore(ModelBatch other) {
        ModelBatch at = this;
        while (at != null && at.depth > other.depth) {
            at = at.parent;
        }
        return at == other;
    }

    @Override
    public String toString() {
        return batch == null ? "0:0" : batch.toString();
    }

    private static final class Content {
        private boolean sealed;
        private boolean seals;
        private boolean ofClients;
        private Zxid sealedConfiguration;
        private @Nullable Configuration configuration;

        Content(@Nullable ModelBatch parent) {
            this.sealed = parent != null && parent.sealed;
            this.sealedConfiguration = parent == null ? Zxid.NONE : parent.sealedConfiguration;
        }

        void see(LogRecord record) {
            RecordKind kind = record.kind();
            if (kind == RecordKind.SEAL) {
                sealed = true;
                seals = true;
                sealedConfiguration = new Zxid(record.payload().getLong(0));
            } else if (kind == RecordKind.CONFIGURATION
                    || kind == RecordKind.EPOCH && record.payload().hasRemaining()) {
                configuration = Configuration.decode(record.payload());
            } else if (kind != RecordKind.EPOCH) {
                ofClients = true;
            }
        }
    }
}
