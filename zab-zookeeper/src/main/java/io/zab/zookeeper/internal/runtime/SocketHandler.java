package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ServerLog.LOG;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.zab.zookeeper.internal.connection.ClientChannel;
import io.zab.zookeeper.internal.connection.Connection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** Connects one socket to its {@link Connection}. */
final class SocketHandler extends ChannelInboundHandlerAdapter implements ClientChannel {
    private final ServerLoop loop;
    private final SocketChannel socket;
    private final InetSocketAddress address;
    private @Nullable SslHandler tls;
    private @Nullable Connection connection;
    /** Why the socket closes, if an operator should see that. */
    private @Nullable String failure;

    private long unsent;

    SocketHandler(ServerLoop loop, SocketChannel socket, InetSocketAddress address) {
        this.loop = loop;
        this.socket = socket;
        this.address = address;
    }

    void useTls(SslHandler handler) {
        tls = handler;
    }

    // ---- Events of the socket

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        socket.config()
                .setRecvByteBufAllocator(
                        new ReadSizes(() -> connection == null ? ReadSizes.BYTES_MIN : connection.readBytesMax()));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        loop.guarded(() -> connection = loop.frontend().accept(this));
        if (connection == null) {
            close();
        }
        loop.flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            loop.drain();
            notifyConnection(open -> open.onBytes(bytes.nioBuffer()));
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        loop.flush();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            notifyConnection(failure == null ? Connection::onEndOfInput : this::end);
            loop.flush();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        notifyConnection(this::end);
        loop.flush();
    }

    /** This can run inside a call of the connection, so it leaves the rest to {@link #channelInactive}. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
        LOG.debug("The ZooKeeper connection from {} failed", address, thrown);
        Throwable cause =
                thrown instanceof IOException ? thrown : Objects.requireNonNullElse(thrown.getCause(), thrown);
        // The message of a TLS failure can quote the client's bytes, so a warning names only its type.
        String type = cause.getClass().getSimpleName();
        if (cause instanceof SSLException) {
            failure = "TLS failed (" + type
                    + "). Check that the client uses TLS, and that each side trusts the other's certificate";
        } else if (!(cause instanceof IOException)) {
            failure = "its socket failed with " + type;
        }
        close();
    }

    private void end(Connection open) {
        if (failure == null) {
            open.onClosed();
        } else {
            open.refuse(failure);
        }
    }

    private void notifyConnection(Consumer<Connection> event) {
        Connection open = connection;
        if (open != null) {
            loop.guarded(() -> event.accept(open));
        }
    }

    /** Netty may report an event from inside a call of the connection, which must finish first. */
    private void later(Consumer<Connection> event) {
        if (!socket.eventLoop().isShuttingDown()) {
            socket.eventLoop().execute(() -> {
                notifyConnection(event);
                loop.flush();
            });
        }
    }

    // ---- ClientChannel

    @Override
    public InetSocketAddress remoteAddress() {
        return address;
    }

    @Override
    public boolean isSecure() {
        return tls != null;
    }

    @Override
    public @Nullable String certificateSubject() {
        try {
            return tls == null
                    ? null
                    : tls.engine().getSession().getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException _) {
            return null;
        }
    }

    @Override
    public void send(byte[] bytes, int length) {
        unsent += length;
        ChannelFuture written =
                socket.writeAndFlush(socket.alloc().ioBuffer(length).writeBytes(bytes, 0, length));
        if (written.isSuccess()) {
            unsent -= length;
        } else {
            written.addListener(done -> {
                unsent -= length;
                later(done.isSuccess() ? Connection::onSent : this::end);
            });
        }
    }

    @Override
    public long unsentBytes() {
        return unsent;
    }

    @Override
    public void setReading(boolean reading) {
        socket.config().setAutoRead(reading);
    }

    @Override
    public void close() {
        var _ = socket.close();
    }
}
