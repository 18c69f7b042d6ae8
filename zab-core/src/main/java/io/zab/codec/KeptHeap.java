package io.zab.codec;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Bounds the heap for the values that one run of a function cannot merely {@linkplain Loans borrow}. Not thread-safe.
 *
 * <p>A run may keep an eighth of the heap, which a state at its limit leaves free. It may keep more while the record and those values
 * together take at most three quarters. Other records, the recipes or the application may have filled that space, so such a run also
 * holds a soft reserve. The JVM frees it before it would throw an {@link OutOfMemoryError}, and the run then fails.
 */
public final class KeptHeap {
    /** No collector treats an array of this size as a large object. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final long heapBytes;
    private final LongSupplier recordBytes;

    /** Each chunk has its own reference, so that allocating the reserve cannot exhaust the heap. */
    private final List<SoftReference<byte[]>> reserve = new ArrayList<>(0);

    private long keptBytes;
    private long keptBytesMax;

    /** @param recordBytes called at most once, and only for a run that keeps more than an eighth */
    public KeptHeap(long heapBytes, LongSupplier recordBytes) {
        this.heapBytes = heapBytes;
        this.recordBytes = recordBytes;
    }

    public static KeptHeap inThisJvm(LongSupplier recordBytes) {
        return new KeptHeap(Runtime.getRuntime().maxMemory(), recordBytes);
    }

    /** Counts these bytes, and returns whether all still fit. */
    public boolean add(long bytes) {
        keptBytes += bytes;
        if (keptBytes <= heapBytes / 8) {
            return true;
        } else if (reserve.isEmpty()) {
            keptBytesMax = heapBytes / 4 * 3 - recordBytes.getAsLong();
            do {
                reserve.add(new SoftReference<>(new byte[CHUNK_BYTES]));
            } while (keptBytes <= keptBytesMax && (long) reserve.size() * CHUNK_BYTES < heapBytes / 16);
        }
        // The access keeps the collector from freeing this chunk for its age alone.
        return keptBytes <= keptBytesMax && reserve.getFirst().get() != null;
    }

    public long bytes() {
        return keptBytes;
    }
}
