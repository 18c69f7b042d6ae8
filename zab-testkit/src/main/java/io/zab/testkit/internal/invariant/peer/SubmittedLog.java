package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The log of one process: what it recovered, plus all operations it has submitted since. */
final class SubmittedLog {
    private final TreeMap<Zxid, Configuration> configurations = new TreeMap<>();
    /** Maps the zxid of each seal to the zxid of the configuration that it seals. */
    private final TreeMap<Zxid, Zxid> seals = new TreeMap<>();

    private Zxid base;
    /** Excludes the appends of the last epoch. */
    private EpochEnds ends;

    private Place last;
    private Promise promise;
    private long appendedBytes;
    private long version;

    SubmittedLog(Recovered found) {
        base = found.range().base();
        ends = found.range().ends();
        last = new Place(ends.last(), ends.leadership());
        promise = found.promise();
        begin(found.configurations());
    }

    void perform(StoreOp op) {
        switch (op) {
            case StoreOp.Append append -> append(append.batch());
            case StoreOp.SavePromise save -> promise = save.promise();
            case StoreOp.Truncate cut -> {
                endAt(range().ends(), cut.to());
                configurations.tailMap(cut.to(), false).clear();
                seals.tailMap(cut.to(), false).clear();
            }
            case StoreOp.InstallSnapshot install -> {
                base = install.header().zxid();
                endAt(install.header().ends(), base);
                begin(install.header().configurations());
            }
            case StoreOp.PublishSnapshot publish -> {
                if (publish.keepFrom().isAfter(base)) {
                    base = publish.keepFrom();
                    ends = ends.from(base);
                }
            }
            case StoreOp.ReceiveChunk _, StoreOp.Condemn _ -> {}
        }
    }

    private void append(Batch batch) {
        if (batch.epoch() != last.epoch()) {
            ends = range().ends().extendedTo(batch.last(), batch.leadership());
        }
        last = new Place(batch.last(), batch.leadership());
        appendedBytes += batch.lengthBytes();
        Configuration configuration = configurationIn(batch);
        if (configuration != null) {
            configurations.put(batch.first(), configuration);
            version++;
        } else if (batch.kind() == RecordKind.SEAL) {
            seals.put(batch.first(), new Zxid(batch.firstPayload().getLong()));
            version++;
        }
    }

    static @Nullable Configuration configurationIn(Batch batch) {
        boolean may = batch.kind() == RecordKind.EPOCH || batch.kind() == RecordKind.CONFIGURATION;
        return may && batch.firstPayload().hasRemaining() ? Configuration.decode(batch.firstPayload()) : null;
    }

    private void endAt(EpochEnds history, Zxid end) {
        ends = history.cutAfter(end);
        last = new Place(end, ends.leadership());
        version++;
    }

    private void begin(List<ConfigurationEntry> entries) {
        configurations.clear();
        seals.clear();
        for (ConfigurationEntry entry : entries) {
            configurations.put(entry.zxid(), entry.configuration());
            if (entry.sealedAt() != null) {
                seals.put(entry.sealedAt(), entry.zxid());
            }
        }
    }

    HistoryRange range() {
        return new HistoryRange(base, ends.extendedTo(last.zxid(), last.leadership()));
    }

    Place last() {
        return last;
    }

    /** Returns the log position of a zxid in this history. */
    Place positionOf(Zxid zxid) {
        return new Place(zxid, ends.leadershipOf(zxid.epoch()));
    }

    Promise promise() {
        return promise;
    }

    long appendedBytes() {
        return appendedBytes;
    }

    /** Increases whenever configurations or seals may have changed. */
    long version() {
        return version;
    }

    /** Returns the newest configuration, or null. */
    @Nullable
    Configuration configuration() {
        return configurations.isEmpty() ? null : configurations.lastEntry().getValue();
    }

    /** Returns the zxid of the newest configuration, or 0:0. */
    Zxid configuredAt() {
        return configurations.isEmpty() ? Zxid.NONE : configurations.lastKey();
    }

    /** Returns the zxid of the newest seal, or 0:0. */
    Zxid sealedAt() {
        return seals.isEmpty() ? Zxid.NONE : seals.lastKey();
    }

    /** Returns the zxid of the newest sealed configuration, or 0:0. */
    Zxid sealed() {
        return seals.getOrDefault(sealedAt(), Zxid.NONE);
    }

    boolean isBootstrapped() {
        return !seals.isEmpty();
    }

    /** Whether the directory is a voting member of a bootstrapped cluster, whatever commits are known (rule B5). */
    boolean isCertainlyVoter(PeerId peer, StorageId storage) {
        return isBootstrapped() && mayBeActive().stream().allMatch(each -> each.binds(peer, storage));
    }

    boolean isCertainlyVoter(Session session) {
        return isCertainlyVoter(session.peer, session.storage);
    }

    /** Whether the session's peer is a learner, whatever commits are known. */
    boolean isLearner(Session session) {
        StorageId registered = isBootstrapped()
                ? configurations.lastEntry().getValue().voters().get(session.peer)
                : null;
        return registered != null && !registered.equals(session.storage);
    }

    /** Whether the peer is an observer, whatever commits are known (rule O1). */
    boolean isObserver(PeerId peer) {
        return isBootstrapped()
                && mayBeActive().stream().noneMatch(each -> each.voters().containsKey(peer));
    }

    /** Returns the newest sealed configuration and all later ones. */
    Collection<Configuration> mayBeActive() {
        return configurations.tailMap(sealed()).values();
    }
}
