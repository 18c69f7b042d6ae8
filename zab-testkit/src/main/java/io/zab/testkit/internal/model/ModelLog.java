package io.zab.testkit.internal.model;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;

/** A log, represented as a path from the root of the batch tree. */
public final class ModelLog {
    private final List<ModelBatch> path = new ArrayList<>();

    ModelLog(ModelBatch root) {
        path.add(root);
    }

    /** Returns the last batch. */
    public ModelBatch tip() {
        return path.getLast();
    }

    /** Returns the last zxid. */
    public Zxid last() {
        return tip().last();
    }

    /** Whether the log contains this batch, and therefore the same history before it. */
    public boolean contains(ModelBatch batch) {
        return batch.depth() < path.size() && path.get(batch.depth()) == batch;
    }

    void append(ModelBatch batch) {
        path.add(batch);
    }

    ModelBatch removeTip() {
        return path.removeLast();
    }

    /** Replaces the log with the history that ends at {@code tip}. */
    void become(ModelBatch tip) {
        while (path.size() > tip.depth() + 1) {
            path.removeLast();
        }
        while (path.size() <= tip.depth()) {
            path.add(tip);
        }
        ModelBatch at = tip;
        for (int i = tip.depth(); i >= 0 && path.get(i) != at || i == tip.depth(); i--) {
            path.set(i, at);
            ModelBatch parent = at.parent();
            if (parent == null) {
                break;
            }
            at = parent;
        }
    }

    @Override
    public String toString() {
        return path.size() < 2 ? "empty" : "to " + tip().last();
    }
}
