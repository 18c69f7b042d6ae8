package io.zab.transport.netty.frames;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Wakeups;
import io.zab.transport.netty.loop.Buffers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One connection. A frame is a length of four bytes and that many bytes. Any thread may send and close. */
public final class FrameSocket {
    private static final Logger LOG = RelayedLogger.of(FrameSocket.class);
    private static final int WRITE_BYTES = 16_000;
    private static final int POLL_MILLIS = 20;

    /** The heap that a queued frame takes beyond its bytes. */
    private static final int FRAME_OVERHEAD_BYTES = 44;

    /** Receives a connection's events on its event loop. An exception closes the connection. */
    public interface Listener {
        void onFrame(byte[] frame);

        /** The last call. It also follows {@link FrameSocket#close}. */
        void onClosed(String reason);
    }

    /** Handles a connection until it has a listener. */
    interface Opening {
        void onWord(int word);

        void onFailed(@Nullable Throwable cause);
    }

    private final Channel channel;
    private final Opening opening;
    private final Queue<byte[]> outbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    private final Runnable scheduleFlush = this::scheduleFlush;
    private final AtomicLong unsent = new AtomicLong();
    private final AtomicLong unsentFrames = new AtomicLong();
    private volatile @Nullable String closing;
    private volatile boolean aborted;
    private volatile byte @Nullable [] incoming;
    private final AtomicInteger localSteps = new AtomicInteger();
    private volatile int frameBytesMax;
    private volatile LongConsumer onBuffered = _ -> {};

    // Confined to the event loop.
    private @Nullable Listener listener;
    private @Nullable Throwable failure;
    private int received;
    private int word;
    /** How much of the first frame in the outbox has been written. */
    private int sent;

    FrameSocket(Channel channel, Opening opening) {
        this.channel = channel;
        this.opening = opening;
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setAllocator(Buffers.pool());
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(WRITE_BYTES, 2 * WRITE_BYTES));
        channel.pipeline().addLast(new Handler());
    }

    /** Ends the greeting. Frames that were sent earlier have waited for it. */
    void open(Listener opened) {
        listener = opened;
        execute(this::flush);
    }

    /** Sets the size of the largest incoming frame. */
    public void limitFrames(int bytesMax) {
        frameBytesMax = bytesMax;
    }

    /** Reports each growth of {@link #bufferedBytes}, on the thread that causes it. */
    public void watchBuffers(LongConsumer onGrowth) {
        onBuffered = onGrowth;
    }

    /** Returns the heap for the unsent frames and the frame that is arriving. */
    public long bufferedBytes() {
        byte[] arriving = incoming;
        return isOpen()
                ? unsent.get() + unsentFrames.get() * FRAME_OVERHEAD_BYTES + (arriving == null ? 0 : arriving.length)
                : 0;
    }

    /** Returns the size of the unsent frames. */
    public long unsentBytes() {
        return unsent.get();
    }

    /** Returns whether this dialed socket waits for this process, and not for the server. */
    public boolean awaitsProcess() {
        return localSteps.get() > 0;
    }

    /**
     * Runs a step of opening the socket. It counts as pending until the event loop has polled for the server's answer,
     * which takes long on a busy loop.
     */
    void runLocalStep(Executor executor, Runnable step) {
        localSteps.incrementAndGet();
        executor.execute(() -> {
            try {
                step.run();
            } finally {
                execute(() -> afterPolls(2));
            }
        });
    }

    private void afterPolls(int polls) {
        if (polls == 0) {
            localSteps.decrementAndGet();
        } else {
            var _ = channel.eventLoop().schedule(() -> afterPolls(polls - 1), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    boolean isOpen() {
        return closing == null;
    }

    public String remoteAddress() {
        return channel.remoteAddress() instanceof InetSocketAddress address
                ? NetUtil.toSocketAddressString(address)
                : "an unknown address";
    }

    /** Queues a frame, which must not be empty. Frames leave in the order of these calls. */
    public void send(byte[] frame) {
        if (closing == null) {
            unsent.addAndGet(frame.length);
            unsentFrames.incrementAndGet();
            onBuffered.accept(frame.length + FRAME_OVERHEAD_BYTES);
            outbox.add(frame);
            Wakeups.run(scheduleFlush);
        }
    }

    private void scheduleFlush() {
        if (flushScheduled.compareAndSet(false, true)) {
            execute(this::flush);
        }
    }

    /** Sends as much as the socket takes at once, and closes it. Later frames are neither sent nor delivered. */
    public void close(String reason) {
        if (closing == null) {
            closing = reason;
            incoming = null; // The event loop may read from hundreds of sockets before it runs the task.
            execute(() -> {
                flush();
                outbox.clear();
                closeAtOnce(channel);
            });
        }
    }

    /** Closes the socket, and frees the unsent frames now. A busy event loop would keep them for seconds. */
    public void abort(String reason) {
        aborted = true;
        close(reason);
        outbox.clear();
    }

    private void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException _) {
            // The loop has ended, and has closed its channels.
        }
    }

    /** Copies only what the socket can take, so a slow reader occupies little direct memory. */
    private void flush() {
        flushScheduled.set(false);
        try {
            while (listener != null && channel.isWritable() && !outbox.isEmpty() && !aborted) {
                var _ = channel.writeAndFlush(nextPiece(), channel.voidPromise());
            }
        } catch (RuntimeException | Error e) {
            fail(e); // The stream must not continue after a gap.
        }
    }

    private ByteBuf nextPiece() {
        ByteBuf out = channel.alloc().ioBuffer();
        byte[] frame;
        // After an abort, the first frame may no longer be the one that was begun.
        while (out.writerIndex() + Integer.BYTES < WRITE_BYTES && (frame = outbox.peek()) != null && !aborted) {
            if (sent == 0) {
                out.writeInt(frame.length);
            }
            int length = Math.min(frame.length - sent, WRITE_BYTES - out.writerIndex());
            out.writeBytes(frame, sent, length);
            sent += length;
            if (sent == frame.length) {
                sent = 0;
                outbox.poll();
                unsent.addAndGet(-frame.length);
                unsentFrames.decrementAndGet();
            }
        }
        return out;
    }

    private void read(ByteBuf in) {
        while (in.isReadable() && closing == null) {
            byte[] frame = incoming;
            if (frame == null) {
                word = word << 8 | in.readUnsignedByte();
                if (++received == Integer.BYTES) {
                    received = 0;
                    onWord();
                }
                continue;
            }
            int length = Math.min(in.readableBytes(), frame.length - received);
            in.readBytes(frame, received, length);
            received += length;
            if (received == frame.length) {
                received = 0;
                incoming = null;
                Objects.requireNonNull(listener).onFrame(frame);
            }
        }
    }

    private void onWord() {
        if (listener == null) {
            opening.onWord(word);
        } else if (word < 1 || word > frameBytesMax) {
            close("it announced a frame of " + Integer.toUnsignedString(word) + " bytes, and the limit is "
                    + frameBytesMax);
        } else {
            incoming = new byte[word];
            onBuffered.accept(word);
        }
    }

    private void fail(Throwable cause) {
        if (closing == null) {
            if (listener != null && !(cause instanceof IOException) && !(cause.getCause() instanceof IOException)) {
                LOG.warn("Closing the connection with {} after an unexpected error", remoteAddress(), cause);
            }
            failure = cause;
            closing = String.valueOf(cause);
        }
        outbox.clear();
        closeAtOnce(channel);
    }

    /** Bypasses the TLS handler, which would wait for a peer that does not read. A cut frame is never delivered. */
    static void closeAtOnce(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    /** Limits the handler's protocols. The owner of the connection has the handshake's timeout. */
    static SslHandler configured(SslHandler tls) {
        tls.engine().setEnabledProtocols(new String[] {"TLSv1.3"});
        tls.setHandshakeTimeoutMillis(0);
        return tls;
    }

    private final class Handler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            Wakeups wakeups = Wakeups.begin();
            try {
                read(in);
            } finally {
                wakeups.release();
                in.release();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                execute(FrameSocket.this::flush);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause);
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            String reason = Objects.requireNonNullElse(closing, "the other side closed the connection");
            closing = reason;
            outbox.clear();
            incoming = null;
            if (listener == null) {
                opening.onFailed(failure);
            } else {
                listener.onClosed(reason);
            }
        }
    }
}
