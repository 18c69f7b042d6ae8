package io.zab.testkit.internal.model;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.util.List;
import java.util.Objects;

/** Checks a recovered directory against the operations submitted to it and the syncs that completed. */
final class RecoveryCheck {
    private RecoveryCheck() {}

    /**
     * Returns whether the directory was replaced by a new one. Throws if a replacement is forbidden, or is required but
     * missing.
     */
    static boolean checkReplaced(ModelPeer peer, Recovered found) {
        StorageId before = peer.storage;
        boolean replaced = before != null && !before.equals(found.storage());
        if (before != null && replaced && !((peer.corrupt || peer.rolledBack) && found.replacesDamaged())) {
            throw Violation.of("Recovery", "%s changed its storage id from %s to %s", peer, before, found.storage());
        }
        if (peer.markedRolledBack && !replaced) {
            throw Violation.of("Recovery", "%s reopened a directory that it marked as rolled back", peer);
        }
        return replaced;
    }

    /** Checks that the recovered state is the durable state plus some prefix of the pending operations. */
    static void outcomeOfPending(ModelPeer peer, ModelBatch tip, Promise promise) {
        ModelBatch at = peer.durable.tip();
        Promise promised = peer.durablePromise;
        StringBuilder legal = new StringBuilder(at.last() + " " + promised);
        if (at == tip && promised.equals(promise)) {
            return;
        }
        for (ModelPeer.Pending one : peer.pending) {
            if (one.batch() != null) {
                at = one.batch();
            }
            if (one.op() instanceof StoreOp.SavePromise save) {
                promised = save.promise();
            }
            legal.append(", ").append(at.last()).append(' ').append(promised);
            if (at == tip && promised.equals(promise)) {
                return;
            }
        }
        throw Violation.of("Recovery", "%s recovers %s %s; the legal states are: %s", peer, tip.last(), promise, legal);
    }

    /** Checks that the newest configuration and the newest sealed one match the history. */
    static void configurations(ModelPeer peer, Recovered found, ModelBatch tip) {
        Configuration newest = null;
        Zxid sealed = Zxid.NONE;
        for (ConfigurationEntry entry : found.configurations()) {
            newest = entry.configuration();
            sealed = entry.sealed() ? entry.zxid() : sealed;
        }
        if (!Objects.equals(newest, tip.configuration()) || !sealed.equals(tip.sealedConfiguration())) {
            throw Violation.of(
                    "Recovery",
                    "%s recovers %s, which are not the configurations up to %s",
                    peer,
                    found.configurations(),
                    tip);
        }
    }

    static void content(ModelPeer peer, Recovered found, ModelBatch tip, List<Batch> content) {
        ModelBatch at = tip;
        for (int i = content.size() - 1; i >= 0; i--) {
            if (at.parent() == null || !at.batch().equals(content.get(i))) {
                throw Violation.of("Recovery", "%s recovers %s where %s should be", peer, content.get(i), at);
            }
            at = at.parent();
        }
        if (!at.last().equals(found.range().base())) {
            throw Violation.of(
                    "Recovery",
                    "%s recovers a log of %d batches to %s, whose base is %s instead of %s",
                    peer,
                    content.size(),
                    tip,
                    found.range().base(),
                    at.last());
        }
        EpochEnds ends = found.range().ends();
        ModelBatch walk = tip;
        for (int i = ends.ends().size() - 1; i >= 0; i--) {
            Zxid end = ends.ends().get(i).zxid();
            if (!walk.last().equals(end)) {
                throw Violation.of(
                        "Recovery", "%s recovers epoch ends %s, but the history has %s", peer, ends, walk.last());
            }
            while (walk.parent() != null && walk.epoch() == end.epoch()) {
                walk = walk.parent();
            }
        }
    }
}
