package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.LogRecord;
import io.zab.message.PeerEntry;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed batches in order and uses the replicated peer table to decide which records take effect (rules A1,
 * A2, A8).
 *
 * <p>Every peer makes the same decisions. The runtime's apply thread and the simulator use this class. It is not
 * thread-safe.
 */
public final class Applier {
    /** Receives the effects of applied records. */
    public interface Sink {
        /** Applies a transaction to the state machine of {@code mount} and returns the result. */
        @Nullable
        Object transaction(int mount, Transaction transaction);

        /** Reports the result of this process's own request {@code sequence}. */
        void completed(long sequence, Zxid zxid, @Nullable Object result);

        /** A peer announced something in a no-op record. Announcements are not replicated state. */
        default void announced(PeerId peer, ByteBuffer payload) {}

        /** A new process of this peer has registered. */
        default void registered(PeerId peer) {}
    }

    private final PeerId self;
    private final BootId boot;
    private final TreeMap<Integer, PeerEntry> table = new TreeMap<>();
    private final List<ConfigurationEntry> configurations = new ArrayList<>();
    private Zxid applied = Zxid.NONE;
    /** The leadership id of the epoch of {@code applied}. */
    private int leadership;

    private EpochEnds earlierEpochs = EpochEnds.EMPTY;

    private long dropped;

    /**
     * Creates an applier.
     *
     * @param self this peer's id
     * @param boot this process's id
     * @param header the header of the snapshot that the application starts from, or null if it starts empty
     */
    public Applier(PeerId self, BootId boot, @Nullable SnapshotHeader header) {
        this.self = self;
        this.boot = boot;
        if (header != null) {
            restored(header);
        }
    }

    /** Applies a batch, which must directly follow the last applied record. */
    public void apply(Batch batch, Sink sink) {
        Invariant.check(
                batch.previous().equals(applied),
                "batch %s comes after %s, but %s is applied",
                batch,
                batch.previous(),
                applied);
        Instant leaderTime = Instant.ofEpochMilli(batch.leaderTimeMillis());
        batch.forEach(record -> apply(record, leaderTime, sink));
        if (batch.epoch() != applied.epoch()) {
            earlierEpochs = ends();
        }
        applied = batch.last();
        leadership = batch.leadership();
    }

    private void apply(LogRecord record, Instant leaderTime, Sink sink) {
        switch (record.kind()) {
            case EPOCH, CONFIGURATION -> {
                if (record.payload().hasRemaining()) {
                    configurations.add(
                            new ConfigurationEntry(record.zxid(), Configuration.decode(record.payload()), null));
                }
            }
            case SEAL -> applySeal(new Zxid(record.payload().getLong(0)), record.zxid());
            case BIRTH -> applyRegistration(record, sink);
            case VOID -> applyNoOp(record, sink);
            case TRANSACTION -> applyTransactionRecord(record, leaderTime, sink);
        }
    }

    private void applyTransactionRecord(LogRecord record, Instant leaderTime, Sink sink) {
        if (!admits(record)) {
            return;
        }
        PeerId proposer = PeerId.of(record.peer());
        Object result = sink.transaction(
                record.mount(), new Transaction(record.zxid(), proposer, leaderTime, record.payload()));
        completeIfOwn(record, result, sink);
    }

    private void applyNoOp(LogRecord record, Sink sink) {
        if (admits(record) && record.payload().hasRemaining()) {
            sink.announced(PeerId.of(record.peer()), record.payload());
            completeIfOwn(record, new byte[0], sink);
        }
    }

    private void completeIfOwn(LogRecord record, @Nullable Object result, Sink sink) {
        PeerEntry own = record.peer() == self.value() ? own() : null;
        if (own != null && own.boot().equals(boot)) {
            sink.completed(record.sequence(), record.zxid(), result);
        }
    }

    /** Admits only the next request of the peer's current incarnation (rule A2). */
    private boolean admits(LogRecord record) {
        PeerEntry entry = table.get(record.peer());
        if (entry == null
                || entry.incarnation().value() != record.incarnation()
                || entry.lastSequence() + 1 != record.sequence()) {
            dropped++;
            return false;
        }
        table.put(record.peer(), new PeerEntry(entry.peer(), entry.incarnation(), entry.boot(), record.sequence()));
        return true;
    }

    /** Registers a new process, which supersedes the previous one. A repeated registration is ignored (rule A1). */
    private void applyRegistration(LogRecord record, Sink sink) {
        ByteBuffer payload = record.payload();
        BootId born = new BootId(new UUID(payload.getLong(0), payload.getLong(8)));
        PeerEntry entry = table.get(record.peer());
        if (entry == null || !entry.boot().equals(born)) {
            table.put(record.peer(), new PeerEntry(PeerId.of(record.peer()), record.zxid(), born, 0));
            sink.registered(PeerId.of(record.peer()));
        }
    }

    private void applySeal(Zxid sealed, Zxid at) {
        configurations.replaceAll(entry -> entry.zxid().equals(sealed) ? entry.sealedAt(at) : entry);
        // Configurations before a sealed one are obsolete.
        configurations.removeIf(entry -> entry.zxid().isBefore(sealed));
    }

    /** Resets this applier after the application has restored the snapshot with this header. */
    public void restored(SnapshotHeader header) {
        table.clear();
        header.peers().forEach(entry -> table.put(entry.peer().value(), entry));
        configurations.clear();
        configurations.addAll(header.configurations());
        applied = header.zxid();
        earlierEpochs = header.ends().cutAfter(applied);
        leadership = earlierEpochs.leadership();
    }

    private EpochEnds ends() {
        return earlierEpochs.extendedTo(applied, leadership).from(applied);
    }

    /** Returns the last applied zxid. */
    public Zxid applied() {
        return applied;
    }

    /** Returns the log position of the last applied record. */
    public Place place() {
        return new Place(applied, leadership);
    }

    /** Returns the number of ignored records, such as duplicates and requests of earlier incarnations. */
    public long dropped() {
        return dropped;
    }

    /** Returns this peer's entry in the peer table, or null if it has none. */
    public @Nullable PeerEntry own() {
        return table.get(self.value());
    }

    /** Returns whether the last applied configuration lists this peer's id. */
    public boolean isVoter() {
        return !configurations.isEmpty()
                && configurations.getLast().configuration().voters().containsKey(self);
    }

    /** Returns the header for a snapshot of the current state, or null until the first seal is applied (rule B4). */
    public @Nullable SnapshotHeader snapshotHeader() {
        if (configurations.stream().noneMatch(ConfigurationEntry::sealed)) {
            return null;
        }
        return new SnapshotHeader(applied, ends(), configurations, List.copyOf(table.values()));
    }
}
