package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * One direct buffer per event loop that its connections use in turn, because allocating from the pool costs more than
 * handling a small message. The buffer returns to the pool when the loop's thread ends.
 */
final class LoopBuffer extends FastThreadLocal<ByteBuf> {
    /** Holds two pieces with their frames. */
    private static final int BYTES = 2 * OutboundLanes.PIECE_BYTES + (8 << 10);

    static final LoopBuffer SEND = new LoopBuffer();
    private static final LoopBuffer RECEIVE = new LoopBuffer();

    private LoopBuffer() {}

    /** Returns an allocator for a channel whose handlers release each received buffer at once. */
    static RecvByteBufAllocator forReceiving() {
        return new DefaultMaxMessagesRecvByteBufAllocator() {
            @Override
            @SuppressWarnings("deprecation") // Netty's interface still returns the deprecated type.
            public Handle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public int guess() {
                        return BYTES;
                    }

                    @Override
                    public ByteBuf allocate(ByteBufAllocator pool) {
                        return RECEIVE.take(pool);
                    }
                };
            }
        };
    }

    /** Returns the empty buffer, which the caller must release. It is replaced if it has grown or a socket holds it. */
    ByteBuf take(ByteBufAllocator pool) {
        if (!isSet() || get().refCnt() > 1 || get().capacity() > BYTES) {
            remove();
            set(pool.directBuffer(BYTES));
        }
        return get().clear().retain();
    }

    @Override
    protected void onRemoval(ByteBuf buffer) {
        buffer.release();
    }
}
