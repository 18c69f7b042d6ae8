package io.zab.storage;

import io.zab.Zxid;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the files of old segments for reuse, because an fsync of overwritten blocks writes no metadata.
 *
 * <pre>
 *   old segment --rename--> next-SALT.log --meta names it--> ready --roll--> in use --rename--> START-GEN-SALT.log
 * </pre>
 *
 * <p>Each use of a file has a new random salt, which its groups repeat, so the file's earlier bytes cannot pass for a
 * group. The roll needs no disk operation: the spare's name is already durable, and recovery finds it through
 * {@code meta}. All other transitions are steps of {@link Housekeeping}.
 *
 * <p>The log thread calls the methods that are not private.
 */
final class SpareSegments implements AutoCloseable {
    /** With the default settings, one snapshot frees at most this many segments. */
    static final int SPARES_MAX = 5;

    /** A segment exceeds its nominal size by its last group. A much larger file would waste space. */
    private static final long EXCESS_BYTES_MAX = 16 << 20;

    private record Spare(long salt, DiskFile file) {}

    private final Disk disk;
    private final long segmentBytes;
    private final LongSupplier salts;
    private final MetaWriter meta;
    private final Housekeeping housekeeping;
    private final AtomicLong syncs;
    private final SpareDemand demand = new SpareDemand();

    /** The salts of the spares that {@code meta} does not name. The log thread reads it only if no step is queued. */
    private final ArrayDeque<Long> waiting = new ArrayDeque<>();

    /** The spare that {@code meta} names, until the log takes it. */
    private final AtomicReference<@Nullable Spare> ready = new AtomicReference<>();

    /** Whether this process has kept a segment. Until then, the log may be too short to need a spare. */
    private volatile boolean hasRecycled;

    SpareSegments(
            Disk disk,
            long segmentBytes,
            LongSupplier salts,
            MetaWriter meta,
            Housekeeping housekeeping,
            AtomicLong syncs) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.salts = salts;
        this.meta = meta;
        this.housekeeping = housekeeping;
        this.syncs = syncs;
    }

    /** Frees the spares if they are not needed, or if another program has deleted or linked the ready one. */
    void onSecond(boolean diskHasSpace) throws IOException {
        demand.onSecond(diskHasSpace);
        Spare spare = ready.get();
        if (!demand.exists() || (spare != null && !isReusable(spare.salt))) {
            freeAll();
        } else if (spare == null) {
            prepareNextRoll();
        }
    }

    void onRoll() throws IOException {
        demand.onSegmentFull();
        prepareNextRoll();
    }

    /** Queues the step that makes a spare ready. */
    private void prepareNextRoll() throws IOException {
        if (demand.exists() && hasRecycled) {
            housekeeping.add(this::makeReady);
        }
    }

    private void makeReady() throws IOException {
        if (meta.current().spare() != SegmentName.NO_SALT) {
            return;
        }
        // Any file shows whether this system can recycle files at all.
        if (waiting.isEmpty() && disk.canRecycle(Identity.NAME)) {
            createEmpty();
        }
        if (!waiting.isEmpty()) {
            commitWithNextSpare(meta.current().next());
        }
    }

    /** An empty spare gains nothing from overwriting, but still takes the roll off the commit path. */
    private void createEmpty() throws IOException {
        long salt = newSalt();
        try {
            disk.openWithoutWaiting(SegmentName.sparePath(salt), true).close();
        } catch (IOException _) {
            // The next roll tries to create a file itself, and reports the cause.
            return;
        }
        syncFolder();
        waiting.add(salt);
    }

    /**
     * Queues the removal of a segment that a snapshot covers, whose file may become a spare. Each removal is durable
     * before the next, because a power loss could otherwise leave a gap between the remaining segments.
     */
    void retire(String path, long fileBytes) throws IOException {
        boolean wanted =
                demand.exists() && fileBytes >= segmentBytes / 2 && fileBytes <= segmentBytes + EXCESS_BYTES_MAX;
        housekeeping.add(() -> {
            int kept = waiting.size() + (ready.get() == null ? 0 : 1);
            if (wanted && kept < SPARES_MAX && disk.canRecycle(path)) {
                keep(path);
            } else {
                disk.discard(path);
                syncFolder();
            }
        });
    }

    private void keep(String path) throws IOException {
        hasRecycled = true;
        long salt = newSalt();
        disk.rename(path, SegmentName.sparePath(salt));
        syncFolder();
        waiting.add(salt);
        makeReady();
    }

    private long newSalt() {
        long salt = salts.getAsLong();
        return salt == SegmentName.NO_SALT ? 1 : salt;
    }

    /** Writes a slot that also names a waiting spare, if there is one, and only then lets the log take that spare. */
    private void commitWithNextSpare(Meta slot) throws IOException {
        Spare next = openWaiting();
        try {
            meta.write(slot.naming(next == null ? SegmentName.NO_SALT : next.salt));
        } catch (IOException | RuntimeException e) {
            if (next != null) {
                DiskFile.closeAfter(next.file, e);
            }
            throw e;
        }
        if (next != null) {
            ready.set(next);
            waiting.remove(next.salt);
        }
    }

    private @Nullable Spare openWaiting() throws IOException {
        for (Long salt = waiting.peek(); salt != null; salt = waiting.peek()) {
            if (disk.exists(SegmentName.sparePath(salt))) {
                return tryOpen(salt);
            }
            waiting.remove();
        }
        return null;
    }

    private @Nullable Spare tryOpen(long salt) {
        try {
            return new Spare(salt, disk.openWithoutWaiting(SegmentName.sparePath(salt), false));
        } catch (IOException _) {
            // Probably no descriptor is free. The next second brings another attempt.
            return null;
        }
    }

    private boolean isReusable(long salt) throws IOException {
        String path = SegmentName.sparePath(salt);
        return disk.canRecycle(path) && !disk.isReplaced(path);
    }

    /**
     * Returns an empty segment in the ready spare, or null if there is none. The caller owns it, may write to it at
     * once, and must call {@link #rename}.
     */
    @Nullable
    Segment take(Zxid start) throws IOException {
        Spare spare = ready.get();
        if (spare == null || !isReusable(spare.salt)) {
            return null;
        }
        if (!ready.compareAndSet(spare, null)) {
            return null; // It is being freed.
        }
        disk.mark(StorageMark.SEGMENT_RECYCLED);
        return Segment.in(spare.file, new SegmentName(start, meta.current().generation(), spare.salt, false));
    }

    /** Queues the steps that rename a taken spare and record it as the newest segment. */
    void rename(SegmentName name) throws IOException {
        housekeeping.add(() -> disk.rename(SegmentName.sparePath(name.salt()), name.path()));
        housekeeping.add(this::syncFolder);
        housekeeping.add(() -> commitWithNextSpare(meta.current().withSegment(name.start(), name.start())));
    }

    /** Queues the deletion of all spares, including those that queued steps are about to keep. */
    void freeAll() throws IOException {
        if (!housekeeping.isIdle() || !waiting.isEmpty() || ready.get() != null) {
            housekeeping.add(this::deleteAll);
        }
    }

    private void deleteAll() throws IOException {
        Spare spare = ready.getAndSet(null);
        if (spare != null) {
            spare.file.close();
            // Recovery treats a missing file as lost records while a slot names it.
            meta.write(meta.current().withoutSpare());
            meta.write(meta.current().next());
            waiting.add(spare.salt);
        }
        boolean deleted = false;
        for (Long salt = waiting.poll(); salt != null; salt = waiting.poll()) {
            deleted |= disk.exists(SegmentName.sparePath(salt));
            disk.discard(SegmentName.sparePath(salt));
        }
        if (deleted) {
            disk.mark(StorageMark.SPARES_FREED);
            syncFolder(); // The disk frees a segment's space only after this.
        }
    }

    private void syncFolder() throws IOException {
        disk.syncDirectory(SegmentName.FOLDER);
        syncs.incrementAndGet();
    }

    @Override
    public void close() throws IOException {
        Spare spare = ready.getAndSet(null);
        if (spare != null) {
            spare.file.close();
        }
    }
}
