package io.zab.embedded.internal.client;

import io.zab.recipes.internal.format.Link;
import io.zab.transport.netty.frames.FrameSocket;
import org.jspecify.annotations.Nullable;

/** Gives the recipes a socket as their link. Without a socket, the link has already ended. */
record SocketLink(String address, @Nullable FrameSocket socket) implements Link {
    /** Passes a socket's events to the recipes. */
    static FrameSocket.Listener listener(Link.Listener target) {
        return new FrameSocket.Listener() {
            @Override
            public void onFrame(byte[] frame) {
                target.onFrame(frame);
            }

            @Override
            public void onClosed(String reason) {
                target.onClosed(reason);
            }
        };
    }

    @Override
    public void send(byte[] frame) {
        if (socket != null) {
            socket.send(frame);
        }
    }

    @Override
    public long queuedBytes() {
        return socket == null ? 0 : socket.unsentBytes();
    }

    @Override
    public long bufferedBytes() {
        return socket == null ? 0 : socket.bufferedBytes();
    }

    @Override
    public boolean awaitsProcess() {
        return socket != null && socket.awaitsProcess();
    }

    @Override
    public void abort() {
        if (socket != null) {
            socket.abort("this side closed the connection");
        }
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close("this side closed the connection");
        }
    }
}
