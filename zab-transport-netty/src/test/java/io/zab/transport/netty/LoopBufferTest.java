package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopBufferTest {
    private static ByteBuf take() {
        return LoopBuffer.SEND.take(UnpooledByteBufAllocator.DEFAULT);
    }

    @AfterEach
    void freeBuffer() {
        LoopBuffer.SEND.remove();
    }

    @Test
    void releasedBufferIsReusedEmpty() {
        ByteBuf first = take().writeInt(1);
        first.release();
        ByteBuf second = take();
        assertThat(second).isSameAs(first);
        assertThat(second.readableBytes()).isZero();
        second.release();
    }

    @Test
    void bufferThatASocketHoldsKeepsItsBytesAndIsFreedByItsRelease() {
        ByteBuf held = take().writeInt(1);
        take().writeInt(2).release();
        assertThat(held.readInt()).isEqualTo(1);
        assertThat(held.release()).isTrue();
    }

    @Test
    void grownBufferIsFreed() {
        ByteBuf grown = take().writeZero(1 << 20);
        grown.release();
        take().release();
        assertThat(grown.refCnt()).isZero();
    }
}
