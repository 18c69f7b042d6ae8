package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.EpochEnds;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What a node has applied, and its most recent batches. The apply thread adds to it and never waits, and the copy's thread reads it.
 *
 * <p><b>Invariant:</b> every position that it {@link #contains} is committed, because the node has applied it.
 */
final class AppliedLog {
    /** The heap that a queued batch needs besides its bytes. */
    private static final int ENTRY_BYTES = 256;

    private static final int CUTS_MAX = 64;

    record Entry(Position before, Batch batch) {}

    /** @param earlier has the ends of the epochs before that of the position */
    private record Head(Position position, EpochEnds earlier) {
        EpochEnds ends() {
            return earlier.extendedTo(position.zxid(), position.place().leadership());
        }
    }

    private final long bytesMax;
    private final Queue<Entry> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final NavigableSet<Zxid> cuts = new ConcurrentSkipListSet<>();
    private volatile Head head = new Head(new Position(Place.NONE, 0), EpochEnds.EMPTY);

    AppliedLog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** @param keep whether to queue the batch. The oldest batches make room for it */
    void add(Batch batch, boolean keep) {
        Head before = head;
        if (keep) {
            Entry entry = new Entry(before.position(), batch);
            queue.add(entry);
            bytes.addAndGet(weightOf(entry));
            while (bytes.get() > bytesMax && !queue.isEmpty()) {
                release(queue.poll());
            }
        }
        boolean sameEpoch = batch.epoch() == before.position().zxid().epoch();
        head = new Head(
                Position.after(batch),
                sameEpoch ? before.earlier() : before.ends().from(batch.previous()));
    }

    void restore(SnapshotHeader header) {
        head = new Head(new Position(header.place(), 0), header.ends().cutAfter(header.zxid()));
    }

    Position position() {
        return head.position();
    }

    /** Returns false also for an epoch that is too old to be remembered. */
    boolean contains(Place place) {
        EpochEnds ends = head.ends();
        return ends.cover(place.zxid(), Zxid.NONE) && !ends.contradict(place);
    }

    /** Returns whether the reader should not wait for further batches. */
    boolean isFilling() {
        return bytes.get() > bytesMax / 4;
    }

    /** Returns the queued batches, oldest first. There may be gaps between them. */
    Iterable<Entry> queued() {
        return queue;
    }

    /** Forgets the batches up to a position. */
    void discardThrough(Zxid zxid) {
        for (Entry first = queue.peek(); first != null && !first.batch().last().isAfter(zxid); first = queue.peek()) {
            release(queue.remove(first) ? first : null);
        }
        cuts.headSet(zxid).clear();
    }

    private void release(@Nullable Entry removed) {
        if (removed != null) {
            bytes.addAndGet(-weightOf(removed));
        }
    }

    private static long weightOf(Entry entry) {
        return ENTRY_BYTES + (long) entry.batch().lengthBytes();
    }

    /** Asks for a new file at the present position. */
    void cut() {
        cuts.add(position().zxid());
        if (cuts.size() > CUTS_MAX) {
            cuts.pollFirst();
        }
    }

    boolean isCutAt(Zxid zxid) {
        return cuts.contains(zxid);
    }
}
