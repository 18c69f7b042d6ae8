package io.zab.zookeeper.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** Tests the limit on the bytes that a client sends during its TLS handshake. */
class TlsReadLimitTest {
    private int reads;

    @Test
    void pausesAboveTheLimitUntilTheHandshakeHasFinished() {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {
                reads++;
            }
        });
        ChannelPromise handshake = channel.newPromise();
        channel.pipeline().addLast(new TlsReadLimit(handshake));
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[TlsReadLimit.BYTES_MAX]));
        assertThat(channel.config().isAutoRead()).isTrue();

        reads = 0;
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        channel.read();
        assertThat(reads).isZero();

        var _ = handshake.setSuccess();
        assertThat(reads).isEqualTo(1);
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        assertThat(channel.config().isAutoRead()).isTrue();
        assertThat(channel.inboundMessages()).hasSize(3);
        channel.finishAndReleaseAll();
    }
}
