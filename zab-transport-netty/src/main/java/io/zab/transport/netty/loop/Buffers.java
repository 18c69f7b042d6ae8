package io.zab.transport.netty.loop;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/** Holds the transport's buffer pool. Creating it fails with mixed Netty jars, so {@link Libraries} does that first. */
public final class Buffers {
    /**
     * A pool of two direct arenas that grow in chunks of 512 KiB and have no thread caches. Netty's default allocator
     * takes megabytes at a time, so that a leader of five nodes could exhaust 10 MiB of direct memory.
     */
    private static final ByteBufAllocator POOL = new PooledByteBufAllocator(true, 0, 2, 8 << 10, 6, 0, 0, false);

    private Buffers() {}

    public static ByteBufAllocator pool() {
        return POOL;
    }
}
