package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.transport.SampleMessages;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.codec.FrameReader;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.wire.Wire;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a link's send queue over a local channel, so that the test controls when writes happen. */
@Timeout(60)
@Tag("integration")
class LinkQueueTest {
    private static final PeerId ONE = PeerId.of(1);
    private static final int PAYLOAD_BYTES_MAX = 32 << 10;

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final List<Wire.Frame.BodyCase> received = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<LinkLoss> losses = new CopyOnWriteArrayList<>();
    private @Nullable Channel channel;

    @AfterEach
    void endLoop() throws InterruptedException {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    /** Returns a link whose queue limit is four payloads. */
    private Link link(ByteBufAllocator allocator) throws InterruptedException {
        return link(allocator, 1);
    }

    private Link link(ByteBufAllocator allocator, long queueBytesMax) throws InterruptedException {
        LocalAddress address = new LocalAddress(LinkQueueTest.class);
        new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(new Receiver())
                .bind(address)
                .sync();
        Channel connected = new Bootstrap()
                .group(loop)
                .channel(LocalChannel.class)
                .handler(new ChannelInboundHandlerAdapter())
                .disableResolver() // its thread would outlive this test
                .connect(address)
                .sync()
                .channel();
        channel = connected;
        connected.config().setAllocator(allocator);
        connected.config().setWriteBufferWaterMark(new WriteBufferWaterMark(16 << 20, 16 << 20));

        Hello two = hello(2);
        Hello mine = new Hello(
                two.cluster(),
                two.voters(),
                two.peer(),
                two.opening(),
                null,
                PAYLOAD_BYTES_MAX,
                two.heartbeat(),
                two.followerTimeout());
        TreeMap<PeerId, PeerAddress> addresses = new TreeMap<>();
        addresses.put(ONE, new PeerAddress(ONE, "127.0.0.1", 7400));
        NettyEndpoint endpoint = new NettyEndpoint(
                NettyTransport.plaintext(), loop, PeerId.of(2), () -> mine, addresses, new FailingListener(), 1);
        PeerConnector connector = endpoint.connectors().get(ONE);
        assertThat(connector).isNotNull();
        return new Link(
                connector,
                1,
                mine,
                hello(1),
                1,
                new Connection("test", connected, new InboundHandshake(endpoint)),
                queueBytesMax);
    }

    @Test
    void sendsNothingAfterAMessageOverflowsTheQueue() throws Exception {
        Link link = link(ByteBufAllocator.DEFAULT);
        // Run on the loop, so that the tasks that send() schedules run later, as on a busy loop.
        loop.submit(() -> {
                    link.send(SampleMessages.records(1, 3 * PAYLOAD_BYTES_MAX));
                    link.send(SampleMessages.records(2, 3 * PAYLOAD_BYTES_MAX));
                    link.writable();
                    // The queue has space again, but sending this would leave a gap.
                    link.send(SampleMessages.ordinary(3));
                    link.writable();
                })
                .sync();

        assertThat(closed.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(received)
                .startsWith(Wire.Frame.BodyCase.RECORDS)
                .endsWith(Wire.Frame.BodyCase.GOODBYE)
                .hasSize(2);
    }

    /** With TLS the sender is often slower than the socket, so the channel stays writable. */
    @Test
    void longBurstLetsTheLoopDoOtherWorkAndStillArrives() throws Exception {
        Link link = link(ByteBufAllocator.DEFAULT, 16 << 20);
        AtomicLong written = new AtomicLong();
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                written.addAndGet(((ByteBuf) message).readableBytes());
                var _ = context.write(message, promise);
            }
        });

        long writtenBeforeNextTask = loop.submit(() -> {
                    for (int i = 0; i < 64; i++) {
                        link.send(SampleMessages.records(i + 1, PAYLOAD_BYTES_MAX));
                    }
                    link.writable();
                    return written.get();
                })
                .get();

        assertThat(writtenBeforeNextTask).isBetween(1L, 512L << 10);
        TlsPeers.await("all messages", () -> received.size() == 64);
    }

    @Test
    void sendsNothingAfterAWriteRunsOutOfMemory() throws Exception {
        Link link = link(new NoMemoryToGrow());
        loop.submit(() -> {
                    // Together they do not fit into one buffer.
                    link.send(SampleMessages.records(1, PAYLOAD_BYTES_MAX));
                    link.send(SampleMessages.records(2, PAYLOAD_BYTES_MAX + (PAYLOAD_BYTES_MAX >> 1)));
                    try {
                        link.writable();
                    } catch (OutOfMemoryError _) {
                        received.add(Wire.Frame.BodyCase.BODY_NOT_SET);
                    }
                    link.send(SampleMessages.ordinary(3));
                    link.writable();
                })
                .sync();

        assertThat(closed.await(20, TimeUnit.SECONDS))
                .as("received " + received)
                .isTrue();
        assertThat(received).containsExactly(Wire.Frame.BodyCase.GOODBYE);
    }

    @Test
    void breaksTheLinkEvenWithoutMemoryForTheGoodbye() throws Exception {
        Link link = link(new NoMemory());
        boolean open = loop.submit(() -> {
                    link.send(SampleMessages.ordinary(1));
                    try {
                        link.writable();
                    } catch (OutOfMemoryError _) {
                        // Allocating the goodbye frame failed too.
                    }
                    return channel.isOpen();
                })
                .get();

        assertThat(open).isFalse();
    }

    @Test
    void reportsTheLossEvenIfDeliveringTheLastMessagesFails() throws Exception {
        Link link = link(ByteBufAllocator.DEFAULT);
        Wire.Frame message = Wire.Frame.newBuilder()
                .setLinkPing(Wire.LinkPing.getDefaultInstance())
                .build();
        loop.submit(() -> {
                    link.frame(message, new byte[0]);
                    assertThatThrownBy(() -> link.lost("closed by a test")).hasMessage("thrown by a test");
                    return null;
                })
                .sync();

        assertThat(losses).containsExactly(LinkLoss.RESET);
    }

    /** Otherwise each pong would hold a buffer of its own. */
    @Test
    void mergesPongsWhileTheChannelIsNotWritable() throws Exception {
        Link link = link(ByteBufAllocator.DEFAULT);
        Wire.Frame ping =
                Wire.Frame.newBuilder().setPing(Wire.Ping.getDefaultInstance()).build();
        loop.submit(() -> {
                    ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
                    out.setUserDefinedWritability(1, false);
                    for (int i = 0; i < 1_000; i++) {
                        link.frame(ping, new byte[0]);
                    }
                    out.setUserDefinedWritability(1, true);
                    link.writable();
                    link.frame(ping, new byte[0]);
                    link.breakHere("thrown by a test");
                    return null;
                })
                .sync();

        assertThat(closed.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(received)
                .containsExactly(Wire.Frame.BodyCase.PONG, Wire.Frame.BodyCase.PONG, Wire.Frame.BodyCase.GOODBYE);
    }

    private static final class NoMemory extends AbstractByteBufAllocator {
        NoMemory() {
            super(true);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            throw new OutOfMemoryError("thrown by a test");
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            throw new OutOfMemoryError("thrown by a test");
        }
    }

    /** Allocates buffers normally, but fails when one has to grow. */
    private static final class NoMemoryToGrow extends AbstractByteBufAllocator {
        NoMemoryToGrow() {
            super(true);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return new UnpooledDirectByteBuf(this, Math.min(initialCapacity, OutboundLanes.PIECE_BYTES), maxCapacity) {
                @Override
                public ByteBuf capacity(int newCapacity) {
                    throw new OutOfMemoryError("thrown by a test");
                }
            };
        }
    }

    private final class Receiver extends ChannelInboundHandlerAdapter {
        private final FrameReader reader = new FrameReader(Wiring.FRAME_MAX, Wiring.RAW_MAX, new FrameReader.Sink() {
            @Override
            public void frame(Wire.Frame frame, byte[] raw) {
                received.add(frame.getBodyCase());
            }

            @Override
            public void progress() {}
        });

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) throws MalformedFrameException {
            ByteBuf in = (ByteBuf) message;
            try {
                reader.read(in);
            } finally {
                in.release();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            closed.countDown();
        }
    }

    /** Records lost links, and fails to take any message. */
    private final class FailingListener implements LinkListener {
        @Override
        public void linkUp(long link, Hello hello) {}

        @Override
        public void message(PeerId from, long link, Message message) {
            throw new IllegalStateException("thrown by a test");
        }

        @Override
        public void heard(PeerId from, long link) {}

        @Override
        public void linkDown(PeerId peer, long link, LinkLoss loss, String detail) {
            losses.add(loss);
        }

        @Override
        public void unreachable(@Nullable PeerId peer, String reason) {}
    }
}
