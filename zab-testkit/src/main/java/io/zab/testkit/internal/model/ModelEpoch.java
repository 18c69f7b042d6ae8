package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.StorageId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One epoch: its leader, its batches, and how many of them each directory stored while this was its accepted epoch. */
public final class ModelEpoch {
    private final long epoch;
    private final int leader;
    private final List<ModelBatch> batches = new ArrayList<>();
    /**
     * The number of batches that each directory has stored. Wiped directories stay, because their acks may have been
     * counted.
     */
    private final Map<StorageId, Integer> held = new LinkedHashMap<>();

    private int committed;

    ModelEpoch(ModelBatch epochRecord) {
        this.epoch = epochRecord.epoch();
        this.leader = epochRecord.leader();
        batches.add(epochRecord);
    }

    /** Returns the epoch number. */
    public long epoch() {
        return epoch;
    }

    /** Returns the leader's id. */
    public int leader() {
        return leader;
    }

    /** Returns the epoch record. */
    public ModelBatch first() {
        return batches.getFirst();
    }

    /** Returns the last batch that the leader created. */
    public ModelBatch tip() {
        return batches.getLast();
    }

    /** Returns the number of committed batches. The epoch is established once the first is committed. */
    public int committed() {
        return committed;
    }

    /** Whether this directory stored the epoch record durably while this was its accepted epoch. */
    public boolean heldBy(StorageId storage) {
        return held.getOrDefault(storage, 0) > 0;
    }

    void add(ModelBatch batch) {
        batches.add(batch);
    }

    void hold(StorageId storage, ModelBatch tip) {
        held.merge(storage, tip.depth() - first().depth() + 1, Math::max);
    }

    /**
     * Commits and returns the next batch if a quorum of each deciding configuration holds it; otherwise returns null.
     */
    @Nullable
    ModelBatch nextCommitted(Model model) {
        if (committed == batches.size()) {
            return null;
        }
        ModelBatch next = batches.get(committed);
        List<Configuration> deciding = model.decidingConfigurations(next);
        for (Configuration configuration : deciding) {
            if (holders(configuration, deciding)
                    < Model.quorum(next, configuration.voters().size())) {
                return null;
            }
        }
        committed++;
        return next;
    }

    /** Counts the voters that hold the next batch in a directory that is a voting member (rule M1). */
    private int holders(Configuration configuration, List<Configuration> deciding) {
        int holders = 0;
        for (Map.Entry<PeerId, StorageId> voter : configuration.voters().entrySet()) {
            boolean holds = held.getOrDefault(voter.getValue(), 0) > committed;
            holders += holds && Quorums.registers(deciding, voter.getKey(), voter.getValue()) ? 1 : 0;
        }
        return holders;
    }
}
