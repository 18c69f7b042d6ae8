package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.collect.PersistentMap;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.Step;
import io.zab.record.state.Step.Seen;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One map during one run of a function. It notes the reads, keeps the writes, and never changes its source. Each key has one
 * decoded value, so that a change in place is seen again and is stored. The monitor serves a function's parallel streams.
 */
final class Draft implements Entries {
    /** Stands in {@link #keys} for a value that only its slot has. */
    private static final Cell IN_SLOT = new Cell(0, new byte[0]);

    /** A key that the function has used. */
    private static final class Slot {
        final Seen seen;

        /** The value that a write would replace. */
        byte @Nullable [] stored;

        /** Null if the key is absent, or its stored value has not been decoded. */
        @Nullable
        Object value;

        boolean present;
        boolean put;

        Slot(Seen seen, byte @Nullable [] stored) {
            this.seen = seen;
            this.stored = stored;
            this.present = stored != null;
        }
    }

    private final int map;
    private final MapCodec codec;
    private final Source source;
    private final Map<Key, Slot> slots = new LinkedHashMap<>();

    /** The present keys, once the function has needed them all. */
    private @Nullable PersistentMap<Key, Cell> keys;

    private boolean scanned;
    private boolean cleared;
    private boolean closed;
    private volatile boolean revoked;
    private int modifications;

    Draft(int map, MapCodec codec, Source source) {
        this.map = map;
        this.codec = codec;
        this.source = source;
    }

    @Override
    public MapCodec codec() {
        return codec;
    }

    private void requireOpen() {
        if (closed) {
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
            byte[] stored = cleared ? null : source.find(map, key);
            slot = new Slot(cleared ? Seen.NOTHING : stored == null ? Seen.ABSENT : Seen.PRESENT, stored);
            slots.put(key, slot);
        }
        return slot;
    }

    @Override
    public synchronized boolean contains(Key key) {
        return slotOf(key).present;
    }

    @Override
    public synchronized @Nullable Object get(Key key) {
        Slot slot = slotOf(key);
        if (slot.present && slot.value == null && slot.stored != null) {
            slot.value = codec.decodeValue(slot.stored, true);
        }
        return slot.value;
    }

    @Override
    public synchronized PersistentMap<Key, Cell> scan() {
        requireOpen();
        scanned |= !cleared;
        return keys();
    }

    private PersistentMap<Key, Cell> keys() {
        PersistentMap<Key, Cell> all = keys;
        if (all == null) {
            all = source.entries(map);
            for (Map.Entry<Key, Slot> entry : slots.entrySet()) {
                Slot slot = entry.getValue();
                if (slot.present != (slot.stored != null)) {
                    all = slot.present ? all.put(entry.getKey(), IN_SLOT) : all.remove(entry.getKey());
                }
            }
            keys = all;
        }
        return all;
    }

    @Override
    public synchronized Object valueOf(PersistentMap.Node<Key, Cell> entry) {
        requireOpen();
        // A scan of immutable values keeps none of them.
        Object kept = codec.hasMutableValues() || slots.containsKey(entry.key()) ? get(entry.key()) : null;
        return kept != null ? kept : codec.decodeValue(entry.value().value(), true);
    }

    @Override
    public synchronized Object refresh(Key key, Object earlier) {
        Slot slot = slots.get(key);
        return slot == null || slot.value == null ? earlier : slot.value;
    }

    @Override
    public synchronized boolean put(Key key, Object value) {
        Slot slot = slotOf(key);
        slot.value = value;
        slot.put = true;
        if (slot.present) {
            return false;
        }
        slot.present = true;
        modifications++;
        keys = keys == null ? null : keys.put(key, IN_SLOT);
        return true;
    }

    @Override
    public synchronized boolean remove(Key key) {
        Slot slot = slotOf(key);
        if (!slot.present) {
            return false;
        }
        slot.present = false;
        slot.value = null;
        modifications++;
        keys = keys == null ? null : keys.remove(key);
        return true;
    }

    @Override
    public synchronized void clear() {
        requireOpen();
        // Clearing an empty map only reads it, so that an idle job writes no command.
        if (!cleared && source.entries(map).size() == 0) {
            scanned = true;
        } else {
            cleared = true;
        }
        for (Slot slot : slots.values()) {
            slot.stored = null;
            slot.value = null;
            slot.present = false;
        }
        keys = PersistentMap.empty();
        modifications++;
    }

    @Override
    public synchronized int modifications() {
        requireOpen();
        return modifications;
    }

    /** Ends the function's use, and returns whether it has used this map. */
    synchronized boolean close() {
        closed = true;
        keys = null;
        return scanned || cleared || !slots.isEmpty();
    }

    /** Returns what a function that has failed has read. */
    synchronized Part reads() {
        List<Step> steps = new ArrayList<>();
        slots.forEach((key, slot) -> addRead(key, slot, steps));
        return new Part(map, scanned, false, steps);
    }

    /** Encodes the writes. A value with the same bytes as before is only a read. */
    synchronized Part effects(WriteLimits limits) {
        List<Step> steps = new ArrayList<>();
        slots.forEach((key, slot) -> {
            Object value = slot.value;
            byte[] bytes = slot.present ? slot.stored : null;
            if (value != null && (slot.put || codec.hasMutableValues())) {
                bytes = limits.encode(codec, value, slot.stored);
            }
            if (Arrays.equals(bytes, slot.stored)) {
                addRead(key, slot, steps);
            } else {
                Step write = new Step(key, slot.seen, true, bytes);
                limits.admit(codec, write, value);
                steps.add(write);
            }
        });
        return new Part(map, scanned, cleared, steps);
    }

    private void addRead(Key key, Slot slot, List<Step> steps) {
        if (!scanned && slot.seen != Seen.NOTHING) {
            steps.add(Step.read(key, slot.seen));
        }
    }
}
