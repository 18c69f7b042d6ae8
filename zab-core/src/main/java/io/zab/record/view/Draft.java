package io.zab.record.view;

import io.zab.codec.Loans;
import io.zab.codec.MapCodec;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.RangeLog;
import io.zab.record.state.Span;
import io.zab.record.state.Step.Seen;
import io.zab.record.state.Tree;
import io.zab.record.view.RemovedEntries.Removal;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One map during one run of a function. It notes the reads, keeps the writes, and never changes its source. Each key has one
 * decoded value, so that a change in place is seen again and is stored. The monitor serves a function's parallel streams.
 *
 * <p>It keeps the first values that the function reads, which is fastest. Beyond an allowance it only {@linkplain Loans lends} them,
 * and keeps those that change or can change unnoticed.
 */
final class Draft implements Entries {
    /** Stands in {@link #keys} for a value that only its slot has. */
    private static final Cell IN_SLOT = new Cell(0, new byte[0]);

    private static final int ALLOWANCE_BYTES = 4 << 20;

    /** What a slot takes of the allowance. */
    private static final int SLOT_BYTES = 200;

    /** The heap of a slot with its entry in {@link #slots}. */
    private static final int KEPT_SLOT_BYTES = 80;

    /** The heap of a key without its bytes. */
    private static final int KEY_BYTES = 36;

    /** A decoded value takes roughly this many times its stored bytes. */
    private static final int EXPANSION = 8;

    /** Further reads are noted as a scan. So many would also become one in a command of the default size. */
    private static final int SLOTS_MAX_FOR_READS = 1 << 16;

    /** Visiting so many keys of a deleted range costs less than searching the slots and loans. */
    private static final int SHORT_RANGE = 256;

    private static final int TINY_DELETIONS_MAX = 64;

    private final int map;
    private final MapCodec codec;
    private final Source source;
    private final RunLimits runLimits;
    private final Map<Key, Slot> slots = new LinkedHashMap<>();

    /** The present keys, once the function has needed them all. */
    private @Nullable Tree keys;

    /** The keys that were added or removed since {@link #keys} was last needed. */
    private @Nullable Set<Key> changedKeys;

    /** Null while the function has used single keys only. */
    private @Nullable DraftRanges ranges;

    private @Nullable Loans<Key> loans;

    /** Null until the function iterates over entries. */
    private @Nullable RemovedEntries removed;

    private long allowance = ALLOWANCE_BYTES;
    private boolean closed;
    private volatile boolean revoked;
    private int modifications;

    Draft(int map, MapCodec codec, Source source, RunLimits runLimits) {
        this.runLimits = runLimits;
        this.map = map;
        this.codec = codec;
        this.source = source;
    }

    @Override
    public MapCodec codec() {
        return codec;
    }

    private void requireOpen() {
        if (closed && runLimits.encoding) {
            throw new IllegalStateException("The update changed nothing, because it stores " + codec.name()
                    + " or one of its views as a value, or within one. Store a copy, such as new LinkedHashMap<>(map)"
                    + " or new LinkedHashSet<>(set)");
        } else if (closed) {
            throw new IllegalStateException(
                    codec.name() + " or one of its views was used after its update's function had"
                            + " returned. Return a copy, such as List.copyOf(map.values()), or use read()");
        } else if (revoked) {
            throw new IllegalStateException(codec.name() + " was used after its update's deadline had passed");
        }
    }

    void revoke() {
        revoked = true;
    }

    /** Notes the read of a key. */
    private Slot slotOf(Key key) {
        requireOpen();
        Slot slot = slots.get(key);
        if (slot == null) {
            if (allowance < 0) {
                runLimits.keep(codec, KEPT_SLOT_BYTES + KEY_BYTES + key.bytes().length);
            }
            allowance -= SLOT_BYTES;
            boolean deleted = isDeleted(key);
            byte[] stored = deleted ? null : source.find(map, key);
            slot = new Slot(deleted ? Seen.NOTHING : stored == null ? Seen.ABSENT : Seen.PRESENT, stored);
            slots.put(key, slot);
        }
        return slot;
    }

    /** Like {@link #slotOf}, but beyond the allowance it adds no slot for a read that a range covers. */
    private @Nullable Slot slotToRead(Key key) {
        if (allowance >= 0) {
            return slotOf(key);
        }
        requireOpen();
        Slot slot = slots.get(key);
        if (slot != null || ranges().covers(key)) {
            return slot;
        } else if (slots.size() < SLOTS_MAX_FOR_READS) {
            return slotOf(key);
        }
        ranges().log().scan();
        return null;
    }

    private DraftRanges ranges() {
        if (ranges == null) {
            ranges = new DraftRanges();
        }
        return ranges;
    }

    private boolean isDeleted(Key key) {
        return ranges != null && ranges.isDeleted(key);
    }

    private byte @Nullable [] storedOf(Key key) {
        return isDeleted(key) ? null : source.find(map, key);
    }

    @Override
    public synchronized boolean contains(Key key) {
        Slot slot = slotToRead(key);
        return slot != null ? slot.present : storedOf(key) != null;
    }

    @Override
    public synchronized @Nullable Object get(Key key) {
        Slot slot = slotToRead(key);
        if (slot != null && (slot.value != null || !slot.present)) {
            return slot.value;
        }
        byte[] stored = slot != null ? slot.stored : storedOf(key);
        if (stored == null) {
            return null;
        } else if (slot == null || allowance < 0) {
            return lend(key, stored);
        }
        allowance -= (long) EXPANSION * stored.length;
        slot.value = codec.decodeValue(stored, true);
        return slot.value;
    }

    /** Notes the read of a key, and returns its value without decoding it. */
    synchronized byte @Nullable [] encodedValueOf(Key key) {
        Slot slot = slotOf(key);
        return !slot.present ? null : slot.value instanceof EncodedValue put ? put.bytes() : slot.stored;
    }

    private Object lend(Key key, byte[] stored) {
        if (loans == null) {
            loans = new Loans<>(codec, this::keep);
        }
        Loans<Key>.Loan loan = loans.lend(key, stored);
        if (!loan.isTracked()) {
            keep(loan);
        }
        return loan.value();
    }

    /** Does nothing if the value's key has been replaced or removed, or the function has returned. */
    private synchronized void keep(Loans<Key>.Loan loan) {
        if (loans instanceof Loans<Key> open && open.isCurrent(loan)) {
            runLimits.keep(codec, loan.heapBytes());
            slotOf(loan.key()).value = loan.value();
            open.end(loan.key());
        }
    }

    private void endLoan(Key key) {
        if (loans != null) {
            loans.end(key);
        }
    }

    private void endLoans() {
        if (loans != null) {
            loans.close();
            loans = null;
        }
    }

    @Override
    public synchronized Tree appliedKeys() {
        requireOpen();
        return source.appliedEntries(map);
    }

    @Override
    public synchronized Tree keys() {
        requireOpen();
        Tree all = keys;
        if (all == null) {
            all = source.entries(map);
            for (Map.Entry<Key, Slot> entry : slots.entrySet()) {
                Slot slot = entry.getValue();
                all = slot.present == (slot.stored != null) ? all : with(all, entry.getKey(), slot);
            }
        } else if (changedKeys != null) {
            for (Key key : changedKeys) {
                all = with(all, key, slotOf(key));
            }
            changedKeys = null;
        }
        keys = all;
        return all;
    }

    private static Tree with(Tree keys, Key key, Slot slot) {
        return slot.present ? keys.put(key, IN_SLOT) : keys.remove(key);
    }

    private void onKeyChanged(Key key) {
        if (keys != null) {
            changedKeys = changedKeys == null ? new LinkedHashSet<>() : changedKeys;
            changedKeys.add(key);
        }
    }

    @Override
    public boolean notesReads() {
        return true;
    }

    @Override
    public synchronized void noteContents(Span span) {
        requireOpen();
        ranges().log().read(span);
    }

    @Override
    public synchronized void noteSize(Span span) {
        requireOpen();
        ranges().log().readSize(span);
    }

    @Override
    public synchronized void notePassed(Walk walk, Tree.@Nullable Node last, int since) {
        requireOpen();
        if (since == modifications) {
            ranges().pass(walk, last);
        } else {
            ranges().log().readBeforeDeletions(walk.through(last));
        }
    }

    @Override
    public synchronized Object valueOf(Tree.Node entry) {
        requireOpen();
        boolean mutable = codec.hasMutableValues();
        if (((mutable && allowance >= 0) || slots.containsKey(entry.key()))
                && get(entry.key()) instanceof Object value) {
            return value;
        }
        // A scan of immutable values keeps none of them.
        byte[] stored = entry.value().value();
        return mutable ? lend(entry.key(), stored) : codec.decodeValue(stored, true);
    }

    @Override
    public synchronized int beginEntries() {
        if (removed == null) {
            removed = new RemovedEntries();
        }
        removed.onIterator(modifications);
        return modifications;
    }

    private @Nullable Removal removalOf(Key key, int since) {
        return removed == null || since == modifications ? null : removed.find(key, since);
    }

    @Override
    public synchronized Object refresh(Key key, int since, Object earlier) {
        Object latest = removalOf(key, since) instanceof Removal removal
                ? removal.value
                : slots.get(key) instanceof Slot slot ? slot.value : null;
        return latest == null ? earlier : latest;
    }

    @Override
    public synchronized void setValue(Key key, int since, Object value) {
        requireOpen();
        if (removalOf(key, since) instanceof Removal removal) {
            removal.value = value;
        } else {
            put(key, value);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized boolean put(Key key, Object value) {
        Slot slot = slotOf(key);
        if (codec.hasMutableValues() && value != slot.value && !(value instanceof EncodedValue)) {
            runLimits.notePut(codec, value);
        }
        endLoan(key);
        slot.value = value;
        slot.put = true;
        if (slot.present) {
            return false;
        }
        slot.present = true;
        modifications++;
        onKeyChanged(key);
        return true;
    }

    @Override
    public synchronized boolean remove(Key key) {
        Slot slot = slotOf(key);
        if (!slot.present) {
            return false;
        }
        modifications++;
        endLoan(key);
        vacate(key, slot);
        onKeyChanged(key);
        return true;
    }

    private void vacate(Key key, Slot slot) {
        if (removed != null && slot.present) {
            removed.onRemoved(key, slot.value, modifications);
        }
        slot.present = false;
        slot.value = null;
    }

    @Override
    public synchronized void clear(Span span) {
        Tree before = keys();
        RangeLog log = ranges().log();
        int start = span.start(before);
        int end = span.end(before);
        // The bounds of a tiny range take more of a command than its keys, which matters only if there are many.
        boolean byKeys = !source.hasRanges() || (end - start <= 2 && log.deletionCount() >= TINY_DELETIONS_MAX);
        if (!span.equals(Span.ALL) && (start >= end || byKeys)) {
            log.read(span);
            forEachKey(before, start, end, this::remove);
            return;
        }
        // Clearing an empty range only reads it, so that an idle job writes no command.
        if (span.countIn(source.entries(map)) == 0) {
            log.read(span);
        } else {
            log.delete(span);
        }
        modifications++;
        if (removed != null) {
            removed.onCleared(span, modifications);
        }
        if (end - start <= Math.max(slots.size(), SHORT_RANGE)) {
            forEachKey(before, start, end, this::forget);
        } else {
            slots.keySet().stream().filter(span::contains).forEach(this::forget);
            if (loans != null) {
                loans.endIf(span::contains);
            }
        }
        keys = before.removeRange(start, end);
    }

    private static void forEachKey(Tree keys, int start, int end, Consumer<Key> action) {
        Iterator<Tree.Node> nodes = keys.iterator(start, false);
        for (int left = end - start; left > 0; left--) {
            action.accept(nodes.next().key());
        }
    }

    /** Drops what the function holds of a key that a range's deletion has removed. */
    private void forget(Key key) {
        endLoan(key);
        if (slots.get(key) instanceof Slot slot) {
            vacate(key, slot);
        }
    }

    @Override
    public synchronized int modifications() {
        requireOpen();
        return modifications;
    }

    /** Ends the function's use, and returns whether it has used this map. */
    synchronized boolean close() {
        closed = true;
        endLoans();
        keys = null;
        changedKeys = null;
        return (ranges != null && !ranges.log().isEmpty()) || !slots.isEmpty();
    }

    /** Returns what a function that has failed has read. */
    synchronized Part reads() {
        return noted().reads();
    }

    /** Returns what the function has read and written. */
    synchronized Part effects(WriteLimits limits) {
        return noted().encode(limits);
    }

    private DraftEffects noted() {
        return new DraftEffects(map, codec, source, slots, ranges == null ? null : ranges.log());
    }
}
