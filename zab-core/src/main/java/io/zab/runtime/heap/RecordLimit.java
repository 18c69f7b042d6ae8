package io.zab.runtime.heap;

import static io.zab.heap.HeapEstimate.MIB;

import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.heap.HeapEstimate;
import io.zab.heap.RecordCounts;
import io.zab.heap.SharedHeap;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Note;
import io.zab.record.state.EntryCost;
import io.zab.record.state.RecordState;
import io.zab.record.state.Table;
import io.zab.record.update.Capacity;
import io.zab.runtime.request.RequestExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes how large all records together may be, which is what the smallest voter's heap holds beside the recipes, and warns
 * near that size. Any thread may ask, and no method blocks.
 *
 * <p><b>Invariant:</b> only a stated heap of a voter lowers the limit. An observer does not, nor a voter of unknown size.
 */
public final class RecordLimit implements SharedHeap {
    private static final long WARNING_GAP_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Records below this part of the capacity count without their padding, so that a few large values cause no notes. */
    private static final int SCALED_FROM_PART = 16;

    /** The limit that one node's heap sets. */
    private record Bound(PeerId node, Note.Heap heap, long bytes) {}

    private final PeerId self;
    private final long heapBytes;
    private final Supplier<PeerMembers> members;
    private final HeapNotes notes;
    private final Consumer<String> warn;
    private volatile List<Supplier<RecordState>> records = List.of();
    private volatile List<RecordMap> maps = List.of();
    private volatile List<RecordCounts> counts = List.of();
    private volatile @Nullable Neighbour neighbour;

    // Protocol thread.
    private boolean warned;
    private long warnedNanos;

    /** @param heapBytes this JVM's maximum heap */
    public RecordLimit(
            PeerId self, long heapBytes, Supplier<PeerMembers> members, HeapNotes notes, Consumer<String> warn) {
        this.self = self;
        this.heapBytes = heapBytes;
        this.members = members;
        this.notes = notes;
        this.warn = warn;
    }

    /**
     * Counts a record. Call it while the node starts.
     *
     * @param mapNames such as {@code Seats.guests}. The meters leave out the class, which a release may rename
     * @param head gives the applied state, or null during a restore
     */
    public void add(String name, List<String> mapNames, Supplier<@Nullable RecordState> head) {
        Supplier<RecordState> state = () -> {
            RecordState applied = head.get();
            return applied == null ? RecordState.EMPTY : applied;
        };
        List<RecordMap> all = new ArrayList<>(maps);
        for (int position = 0; position < mapNames.size(); position++) {
            int map = position;
            String component = mapNames.get(map).substring(mapNames.get(map).lastIndexOf('.') + 1);
            all.add(new RecordMap(
                    name,
                    component,
                    () -> state.get().table(map).heapBytes(),
                    () -> state.get().table(map).entries().size()));
        }
        maps = List.copyOf(all);
        records = Stream.concat(records.stream(), Stream.of(state)).toList();
        // The first estimate reads the JVM's flags, which would delay the protocol thread.
        long _ = EntryCost.inThisJvm(RecordState.EMPTY.table(0));
    }

    /** Publishes a record's counts. Call it while the node starts. */
    public void add(RecordCounts ofRecord) {
        counts = Stream.concat(counts.stream(), Stream.of(ofRecord)).toList();
    }

    @Override
    public List<RecordCounts> counts() {
        return counts;
    }

    @Override
    public void shareWith(Neighbour other) {
        neighbour = other;
    }

    @Override
    public List<RecordMap> maps() {
        return maps;
    }

    @Override
    public long recordBytes() {
        long bytes = 0;
        for (Supplier<RecordState> record : records) {
            for (Table table : record.get().tables()) {
                bytes += EntryCost.inThisJvm(table);
            }
        }
        return bytes;
    }

    @Override
    public long limitBytes() {
        Bound smallest = smallest(measure());
        return smallest == null ? Long.MAX_VALUE : smallest.bytes;
    }

    /** Returns what one record's updates may add. */
    public Capacity capacity(Capacity.@Nullable LowDisk lowDisk) {
        Use use = measure();
        Bound smallest = smallest(use);
        if (smallest == null) {
            return new Capacity(Capacity.UNLIMITED.freeBytes(), 1, Capacity.UNLIMITED.heapFull(), lowDisk);
        }
        PeerMembers now = members.get();
        int writers = Math.max(
                1, records.size() * (now.voters().size() + now.observers().size()));
        return new Capacity(smallest.bytes - use.records, writers, growth -> refuse(use, smallest, growth), lowDisk);
    }

    private NotAppliedException refuse(Use use, Bound bound, long growthBytes) {
        return new NotAppliedException(RequestExceptions.NOT_APPLIED + "the update adds " + growthBytes
                + " bytes to the heap, and " + describe(use, bound, growthBytes));
    }

    /** Sends this node's heap if it has changed, and warns if the records are nearly full. Protocol thread. */
    public void update(long nowNanos) {
        if (records.isEmpty()) {
            return;
        }
        Use use = measure();
        notes.announce(use.own);
        // An observer lowers nothing, but its operator must learn that it is too small.
        Bound tightest = lower(smallest(use), boundOf(self, use.own, use));
        if (use.records <= HeapEstimate.RECOVERED_SHARE * tightest.bytes) {
            warned = false;
        } else if (use.records > HeapEstimate.WARNING_SHARE * tightest.bytes
                && (!warned || nowNanos - warnedNanos >= WARNING_GAP_NANOS)) {
            warned = true;
            warnedNanos = nowNanos;
            warn.accept(describe(use, tightest, 0));
        }
    }

    /**
     * The state at one moment.
     *
     * @param records their size in the unit of the limit
     * @param others the size of the recipes and the store
     */
    private record Use(long records, long entries, long others, Note.Heap own) {
        /** Returns the heap that the records take on a node, as a multiple of their size here. Its release may have larger entries. */
        double scaleOf(Note.Heap heap) {
            double more = (double) entries * Math.max(0, heap.entryBytes() - own.entryBytes());
            return (heap.scale() >= 1 ? heap.scale() : own.scale()) * (1 + more / Math.max(1, records));
        }
    }

    private Use measure() {
        long size = 0;
        long taken = 0;
        long entries = 0;
        for (Supplier<RecordState> record : records) {
            for (Table table : record.get().tables()) {
                size += table.heapBytes();
                taken += EntryCost.inThisJvm(table);
                entries += table.entries().size();
            }
        }
        Neighbour other = neighbour;
        long capacity = other == null ? HeapEstimate.capacityOf(heapBytes) : other.capacityBytes();
        float scale = taken > capacity / SCALED_FROM_PART ? (float) taken / size : 1;
        return new Use(
                size,
                entries,
                other == null ? 0 : other.usedBytes(),
                new Note.Heap(heapBytes, capacity, scale, EntryCost.ENTRY_BYTES));
    }

    /** Returns null if no voter's heap is known. */
    private @Nullable Bound smallest(Use use) {
        PeerMembers now = members.get();
        return smallest(now.pendingVoters(), use, smallest(now.voters(), use, null));
    }

    private @Nullable Bound smallest(Set<PeerId> voters, Use use, @Nullable Bound start) {
        Bound smallest = start;
        for (PeerId voter : voters) {
            Note.Heap heap = voter.equals(self) ? use.own : heapOf(voter);
            if (heap != null) {
                smallest = lower(smallest, boundOf(voter, heap, use));
            }
        }
        return smallest;
    }

    /** The log knows a voter of an older release, or one that has been down since this node's start. */
    private Note.@Nullable Heap heapOf(PeerId voter) {
        Note.Heap stated = notes.of(voter);
        Neighbour other = neighbour;
        if (stated != null || other == null) {
            return stated;
        }
        OptionalLong logged = other.loggedCapacityBytes(voter);
        return logged.isEmpty()
                ? null
                : new Note.Heap(HeapEstimate.heapOf(logged.getAsLong()), logged.getAsLong(), 0, EntryCost.ENTRY_BYTES);
    }

    private static Bound boundOf(PeerId node, Note.Heap heap, Use use) {
        long bytes = HeapEstimate.forRecords(heap.heapBytes(), heap.capacityBytes(), use.others);
        return new Bound(node, heap, (long) (bytes / use.scaleOf(heap)));
    }

    private static Bound lower(@Nullable Bound first, Bound second) {
        return first != null && first.bytes <= second.bytes ? first : second;
    }

    private String describe(Use use, Bound bound, long growthBytes) {
        long heap = bound.heap.heapBytes();
        long needed = (long) ((use.records + growthBytes) * Math.max(use.scaleOf(bound.heap), use.own.scale()));
        boolean isSet = bound.heap.capacityBytes() < HeapEstimate.capacityOf(heap);
        return "the records take " + mib(use.records) + " of the " + mib(bound.bytes) + " that node " + bound.node
                + "'s heap of " + heap / MIB + " MiB holds"
                + (use.others < MIB ? "" : " beside the recipes' " + mib(use.others))
                + ". Delete entries, or restart that node with at least -Xmx"
                + HeapEstimate.largerHeapMib(heap, needed + use.others) + "m"
                + (isSet ? ", or raise its zab.recipes.heap-capacity" : "");
    }

    private static String mib(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", (double) bytes / MIB);
    }
}
