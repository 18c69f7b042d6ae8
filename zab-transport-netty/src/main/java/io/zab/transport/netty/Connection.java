package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.zab.concurrent.RelayedLogger;
import io.zab.transport.netty.codec.FrameReader;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One socket and its framing. The current {@link Phase} interprets the frames. Confined to the event loop. */
final class Connection extends ChannelInboundHandlerAdapter implements FrameReader.Sink {
    private static final Logger LOG = RelayedLogger.of(Connection.class);

    /** The frame limit before the handshake has identified the peer. A hello is a few hundred bytes. */
    private static final int HANDSHAKE_FRAME_BYTES_MAX = 64 << 10;

    /** The largest frame is a snapshot header, which has an entry for every peer that ever existed. */
    private static final int PEER_FRAME_BYTES_MAX = 8 << 20;

    /** Allocated up front; enough for a typical batch or snapshot chunk. Larger buffers grow as bytes arrive. */
    private static final int PEER_TRUSTED_BYTES = 2 << 20;

    private String label;
    private final Channel channel;
    private final FrameReader reader = new FrameReader(HANDSHAKE_FRAME_BYTES_MAX, 0, this);
    private Phase phase;
    private final byte[] preface = new byte[HelloCodec.PREFACE_BYTES];
    private int prefaceFilled;
    private long lastReadNanos = System.nanoTime();
    private @Nullable TlsConnection tls;
    private int level = HelloCodec.VERSION_MIN;
    private boolean closed;

    Connection(String label, Channel channel, Phase phase) {
        this.label = label;
        this.channel = channel;
        this.phase = phase;
    }

    /** Switches to the next phase once the peer is identified, and raises the size limits. */
    void become(Phase next, int rawBytesMax) {
        phase = next;
        reader.setLimits(PEER_FRAME_BYTES_MAX, rawBytesMax, PEER_TRUSTED_BYTES);
    }

    /** Continues the handshake in another endpoint of a shared port. */
    void passTo(String nextLabel, Phase next) {
        label = nextLabel;
        phase = next;
    }

    Channel channel() {
        return channel;
    }

    /** Returns the TLS state, or null if this connection is plaintext. */
    @Nullable
    TlsConnection tls() {
        return tls;
    }

    void setTls(@Nullable TlsConnection state) {
        tls = state;
    }

    /** Returns the remote address, for logs. */
    @Nullable
    SocketAddress remote() {
        return channel.remoteAddress();
    }

    /** Returns when bytes last arrived. */
    long lastReadNanos() {
        return lastReadNanos;
    }

    /** Returns the wire version, which is also the link's feature level. It is valid after {@link #negotiate}. */
    int level() {
        return level;
    }

    /** Selects the highest version that both sides offer, and returns whether there is one. */
    boolean negotiate(int ownMax, int theirMin, int theirMax) {
        level = Math.min(ownMax, theirMax);
        return level >= Math.max(HelloCodec.VERSION_MIN, theirMin);
    }

    // ---- Writing

    void sendPreface(int versionMax) {
        ByteBuf out = channel.alloc().directBuffer(HelloCodec.PREFACE_BYTES);
        out.writeInt(HelloCodec.MAGIC).writeShort(HelloCodec.VERSION_MIN).writeShort(versionMax);
        // A write failure is reported through exceptionCaught.
        var _ = channel.write(out, channel.voidPromise());
    }

    void send(Wire.Frame frame) {
        if (!closed) {
            ByteBuf out = channel.alloc().directBuffer(256);
            try {
                OutboundLanes.writeFrame(frame, out);
            } catch (RuntimeException | Error e) {
                out.release();
                throw e;
            }
            var _ = channel.writeAndFlush(out, channel.voidPromise());
        }
    }

    /** Closes the connection. The phase receives no further calls. */
    void close() {
        if (!closed) {
            closed = true;
            reader.stop();
            var _ = channel.close();
        }
    }

    /** Ends the connection because of a TLS error. */
    void failTls(String reason) {
        if (!closed) {
            phase.tlsFailed(reason);
        }
    }

    // ---- Reading

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            lastReadNanos = System.nanoTime();
            if (!closed && prefaceFilled < preface.length) {
                readPreface(in);
            }
            if (!closed) {
                reader.read(in);
            }
        } catch (MalformedFrameException e) {
            phase.malformed(e);
        } finally {
            in.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!closed) {
            phase.readComplete();
        }
    }

    private void readPreface(ByteBuf in) throws MalformedFrameException {
        int length = Math.min(in.readableBytes(), preface.length - prefaceFilled);
        in.readBytes(preface, prefaceFilled, length);
        prefaceFilled += length;
        ByteBuffer read = ByteBuffer.wrap(preface);
        if (prefaceFilled >= Integer.BYTES && read.getInt(0) != HelloCodec.MAGIC) {
            String mismatch = TlsFailures.inPlaintextStream(read.getInt(0));
            if (mismatch != null) {
                failTls(mismatch);
                return;
            }
            throw new MalformedFrameException(
                    String.format("The stream begins with %08x instead of zab's magic number", read.getInt(0)));
        }
        if (prefaceFilled == preface.length) {
            phase.preface(read.getShort(4) & 0xFFFF, read.getShort(6) & 0xFFFF);
        }
    }

    @Override
    public void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException {
        phase.frame(frame, raw);
    }

    @Override
    public void progress() {
        phase.progress();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!closed && channel.isWritable()) {
            phase.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closeAsLost("the other side closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException) && !closed) {
            LOG.error("{}: unexpected error on the connection to {}", label, remote(), cause);
        }
        String message = cause.getMessage();
        closeAsLost(message == null ? cause.toString() : message);
    }

    private void closeAsLost(String reason) {
        if (!closed) {
            close();
            phase.lost(reason);
        }
    }
}
