package io.zab.protocol.history;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Place;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.Effects;
import io.zab.protocol.Invariant;
import io.zab.protocol.Mark;
import io.zab.protocol.PeerSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of this peer's log: its start and end, the durable and committed positions, and its
 * configurations. It also caches the newest batches. Every log change goes through this class, so the index and the log
 * cannot diverge.
 *
 * <p>Invariants: {@code durable <= last} and {@code committed <= last}. {@code committed} may exceed {@code durable},
 * because a quorum need not include this peer.
 */
public final class History {
    /** A submitted operation that is not yet durable. {@code end} is the durable position once it completes. */
    private record Pending(long operation, Zxid end, long bytes, long sinceNanos) {}

    /** The cache keeps this much even if no reader needs it, for a follower that is slightly behind after a failover. */
    private static final int CACHED_TAIL_BYTES = 1 << 20;

    private final Effects effects;
    private final PeerSettings.Limits limits;
    private final TreeMap<Long, Batch> cache = new TreeMap<>();
    private long cacheBytes;
    private long appendedBytes;

    private Zxid base;
    private Zxid newestSnapshot;
    private EpochEnds closedEpochs;
    private Zxid last;
    /** The leadership id of the epoch of {@code last}. */
    private int leadership;

    private Zxid durable;
    private Zxid committed;
    private final List<ConfigurationEntry> configurations;

    private ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;
    private long lastOperation;
    private long lastStoredNanos = Long.MIN_VALUE;
    private long generation;
    private long membershipVersion;

    public History(Recovered recovered, Effects effects, PeerSettings.Limits limits) {
        this.effects = effects;
        this.limits = limits;
        base = recovered.range().base();
        closedEpochs = recovered.range().ends();
        last = recovered.range().last();
        leadership = closedEpochs.leadership();
        durable = last;
        configurations = new ArrayList<>(recovered.configurations());
        Zxid restored =
                recovered.snapshot() == null ? base : recovered.snapshot().zxid();
        newestSnapshot = restored;
        committed = Zxid.max(provenCommit(), Zxid.max(restored, recovered.committed()));
    }

    /** The commit point that the log itself proves: the base, or the newest sealed configuration (rule B4). */
    private Zxid provenCommit() {
        Zxid proven = base;
        for (ConfigurationEntry entry : configurations) {
            proven = entry.sealed() ? Zxid.max(proven, entry.zxid()) : proven;
        }
        return proven;
    }

    public Zxid base() {
        return base;
    }

    public Zxid last() {
        return last;
    }

    public Zxid durable() {
        return durable;
    }

    public Zxid committed() {
        return committed;
    }

    public HistoryRange range() {
        return new HistoryRange(base, ends());
    }

    /** The position of the newest snapshot, or {@link Zxid#NONE}. */
    public Zxid snapshot() {
        return newestSnapshot;
    }

    /** The number of records after this position, as far as the epoch ends reach back. */
    public long recordsAfter(Zxid position) {
        long count = 0;
        for (Place end : ends().ends()) {
            if (end.zxid().isAfter(position)) {
                count += end.zxid().counter() - (end.epoch() == position.epoch() ? position.counter() : -1);
            }
        }
        return count;
    }

    private EpochEnds ends() {
        return closedEpochs.extendedTo(last, leadership);
    }

    public List<ConfigurationEntry> configurations() {
        return configurations;
    }

    /** The newest configuration. One exists as soon as the log holds an epoch record. */
    public ConfigurationEntry newestConfiguration() {
        Invariant.check(!configurations.isEmpty(), "the log that ends at %s holds no configuration", last);
        return configurations.getLast();
    }

    /** Whether this configuration has a seal that is known to be committed, and so can never be truncated. */
    public boolean isSealCommitted(ConfigurationEntry entry) {
        Zxid sealedAt = entry.sealedAt();
        return sealedAt != null && !sealedAt.isAfter(committed);
    }

    /** A counter that changes whenever a configuration is added, removed, sealed or committed. */
    public long membershipVersion() {
        return membershipVersion;
    }

    /** A counter that changes whenever records are truncated or replaced, invalidating earlier reads (rule G5). */
    public long generation() {
        return generation;
    }

    public long lastOperation() {
        return lastOperation;
    }

    /** Whether all submitted operations are durable. */
    public boolean settled() {
        return pending.isEmpty();
    }

    /** The weight of the batches submitted to the log and not yet durable. */
    public long undurableBytes() {
        return pendingBytes;
    }

    /** The age of the oldest pending operation, or 0 if there is none. */
    public long oldestPendingNanos(long now) {
        return pending.isEmpty() ? 0 : now - pending.getFirst().sinceNanos;
    }

    /** When the disk last completed an operation. */
    public long lastStoredNanos() {
        return lastStoredNanos;
    }

    /**
     * How long the disk has completed nothing while a write was pending, or 0 if none is pending. A disk that is
     * working through a backlog is not stalled: stepping down would only pass the same load to the next leader.
     */
    public long stalledNanos(long now) {
        return pending.isEmpty() ? 0 : now - Math.max(pending.getFirst().sinceNanos, lastStoredNanos);
    }

    /** The last zxid before {@code epoch}, which is the log end if the log has no records of that epoch. */
    public Zxid lastBefore(long epoch) {
        return last.epoch() < epoch ? last : closedEpochs.lastBefore(epoch);
    }

    public boolean holds(Zxid zxid) {
        return ends().cover(zxid, base);
    }

    /** Whether this exact record, including its leadership id, is in the log or is its base. */
    public boolean holds(Place place) {
        return holds(place.zxid()) && place.equals(placeOf(place.zxid()));
    }

    public Place lastPlace() {
        return new Place(last, leadership);
    }

    public Place committedPlace() {
        return placeOf(committed);
    }

    /** The log position of a record that is, or will be, in this log. */
    public Place placeOf(Zxid zxid) {
        return new Place(zxid, zxid.epoch() == last.epoch() ? leadership : closedEpochs.leadershipOf(zxid.epoch()));
    }

    /** Whether the batch belongs to this log's last epoch but comes from a different leader process. */
    public boolean contradicts(Batch batch) {
        return lastPlace().contradicts(new Place(batch.last(), batch.leadership()));
    }

    /** The batch that follows {@code zxid}, or null if it is not cached. */
    public @Nullable Batch cachedAfter(Zxid zxid) {
        return cache.get(zxid.value());
    }

    /**
     * Drops cached batches up to {@code zxid}, which no reader needs any more. Every young collection would have to
     * copy them.
     */
    public void trimCache(Zxid zxid) {
        while (cacheBytes > CACHED_TAIL_BYTES && cache.size() > 1 && cache.firstKey() < zxid.value()) {
            evictOldest();
        }
    }

    private void evictOldest() {
        cacheBytes -= limits.weigh(cache.pollFirstEntry().getValue());
    }

    public void append(Batch batch, long now) {
        Invariant.check(
                batch.previous().equals(last),
                "batch %s comes after %s, but the log ends at %s",
                batch,
                batch.previous(),
                last);
        learnConfiguration(batch);
        if (batch.epoch() != last.epoch()) {
            closedEpochs = ends();
        }
        last = batch.last();
        leadership = batch.leadership();
        cache.put(batch.previous().value(), batch);
        cacheBytes += limits.weigh(batch);
        appendedBytes += batch.lengthBytes();
        while (cacheBytes > limits.historyCacheBytes() && cache.size() > 1) {
            evictOldest();
        }
        store(new StoreOp.Append(batch), limits.weigh(batch), now);
    }

    private void learnConfiguration(Batch batch) {
        switch (batch.kind()) {
            case EPOCH, CONFIGURATION -> {
                if (batch.firstPayload().hasRemaining()) {
                    configurations.add(
                            new ConfigurationEntry(batch.first(), Configuration.decode(batch.firstPayload()), null));
                    membershipVersion++;
                }
            }
            case SEAL -> {
                Zxid sealed = new Zxid(batch.firstPayload().getLong());
                configurations.replaceAll(entry -> entry.zxid().equals(sealed) ? entry.sealedAt(batch.first()) : entry);
                membershipVersion++;
            }
            default -> {}
        }
    }

    /**
     * Removes all records after {@code to}, including configurations and seals. A commit point that a removed seal
     * proved is kept.
     */
    public void truncate(Zxid to, long now) {
        Invariant.check(!to.isBefore(committed), "truncating to %s would remove %s, which is committed", to, committed);
        Invariant.check(holds(to), "cannot truncate to %s: it is not in the log, which ends at %s", to, last);
        learnCommit(Zxid.min(provenCommit(), to));
        closedEpochs = ends().cutAfter(to);
        last = to;
        leadership = closedEpochs.leadership();
        durable = Zxid.min(durable, to);
        if (configurations.removeIf(entry -> entry.zxid().isAfter(to))) {
            effects.mark(Mark.CONFIGURATION_CUT);
        }
        configurations.replaceAll(entry -> entry.cutAfter(to));
        membershipVersion++;
        capPending(to);
        cache.tailMap(to.value()).values().forEach(batch -> cacheBytes -= limits.weigh(batch));
        cache.tailMap(to.value()).clear();
        generation++;
        store(new StoreOp.Truncate(to, committed), 0, now);
    }

    private void capPending(Zxid to) {
        ArrayDeque<Pending> capped = new ArrayDeque<>();
        for (Pending p : pending) {
            capped.add(new Pending(p.operation, Zxid.min(p.end, to), p.bytes, p.sinceNanos));
        }
        pending = capped;
    }

    /** Replaces the whole log with a received snapshot. */
    public void rebase(SnapshotHeader header, long now) {
        Invariant.check(
                !header.zxid().isBefore(committed),
                "snapshot %s would undo %s, which is committed",
                header.zxid(),
                committed);
        base = header.zxid();
        newestSnapshot = base;
        last = base;
        closedEpochs = header.ends().cutAfter(base);
        leadership = closedEpochs.leadership();
        durable = Zxid.NONE;
        capPending(Zxid.NONE);
        committed = base;
        configurations.clear();
        configurations.addAll(header.configurations());
        cache.clear();
        cacheBytes = 0;
        generation++;
        membershipVersion++;
        store(new StoreOp.InstallSnapshot(header), 0, now);
    }

    /** Total bytes appended by this process, including bytes that were later truncated. */
    public long appendedBytes() {
        return appendedBytes;
    }

    /** Publishes a local snapshot. Records at or before {@code keepFrom} can no longer be read. */
    public void publish(Zxid snapshot, Zxid keepFrom, long now) {
        newestSnapshot = snapshot;
        if (keepFrom.isAfter(base)) {
            base = keepFrom;
            closedEpochs = ends().from(base);
        }
        store(new StoreOp.PublishSnapshot(snapshot, keepFrom), 0, now);
    }

    /** Submits an operation that does not change the log end. */
    public void store(StoreOp operation, long now) {
        store(operation, 0, now);
    }

    private void store(StoreOp operation, long bytes, long now) {
        pending.addLast(new Pending(++lastOperation, last, bytes, now));
        pendingBytes += bytes;
        effects.store(lastOperation, operation);
    }

    public void onStored(long operation, long now) {
        lastStoredNanos = now;
        Invariant.check(
                operation <= lastOperation,
                "operation %s is durable, but only %s were submitted",
                operation,
                lastOperation);
        while (!pending.isEmpty() && pending.getFirst().operation <= operation) {
            Pending done = pending.removeFirst();
            durable = Zxid.max(durable, done.end);
            pendingBytes -= done.bytes;
        }
        Invariant.check(!durable.isAfter(last), "durable %s is past the end of the log, %s", durable, last);
    }

    /** Advances the commit point to {@code zxid}, capped at the log end. Returns whether it moved. */
    public boolean learnCommit(Zxid zxid) {
        Zxid known = Zxid.min(zxid, last);
        if (!known.isAfter(committed)) {
            return false;
        }
        for (ConfigurationEntry entry : configurations) {
            if (!entry.sealed()
                    && entry.zxid().isAfter(committed)
                    && !entry.zxid().isAfter(known)) {
                membershipVersion++;
            }
        }
        committed = known;
        forgetReplacedConfigurations();
        return true;
    }

    /** Drops configurations that precede one with a committed seal, since that seal can never be truncated. */
    private void forgetReplacedConfigurations() {
        for (int i = configurations.size() - 1; i > 0; i--) {
            Zxid sealedAt = configurations.get(i).sealedAt();
            if (sealedAt != null && !sealedAt.isAfter(committed)) {
                configurations.subList(0, i).clear();
                return;
            }
        }
    }
}
