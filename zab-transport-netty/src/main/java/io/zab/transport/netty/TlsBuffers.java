package io.zab.transport.netty;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

/**
 * The buffers of one TLS connection. The JDK encrypts and decrypts in place, and its fast AES-GCM code needs arrays, so
 * records pass through two heap buffers that are reused. Direct buffers come from the pool. Confined to the event loop.
 */
final class TlsBuffers extends AbstractByteBufAllocator {
    /** Holds the largest record, encrypted or decrypted. */
    private static final int RECORD_BYTES_MAX = 17 << 10;

    private final ByteBufAllocator pool;

    /** Holds the record that is being sent or delivered. Its user releases it before the next record. */
    private final ByteBuf record = Unpooled.buffer(RECORD_BYTES_MAX);

    /** Holds the received bytes that are not yet decrypted. */
    private final ByteBuf received = Unpooled.unreleasableBuffer(Unpooled.buffer());

    TlsBuffers(ByteBufAllocator pool) {
        super(false);
        this.pool = pool;
    }

    /** Appends {@code in} to the unread received bytes, releases it, and returns all of them. */
    ByteBuf cumulate(ByteBuf in) {
        try {
            return received.discardReadBytes().writeBytes(in);
        } finally {
            in.release();
        }
    }

    @Override
    protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
        return record.refCnt() == 1 && bytes <= RECORD_BYTES_MAX && bytesMax >= record.maxCapacity()
                ? record.clear().retain()
                : Unpooled.buffer(bytes, bytesMax);
    }

    @Override
    protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
        return pool.directBuffer(bytes, bytesMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
