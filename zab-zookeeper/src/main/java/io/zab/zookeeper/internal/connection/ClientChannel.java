package io.zab.zookeeper.internal.connection;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A client's socket. No method calls back into the connection before it returns. */
public interface ClientChannel {
    InetSocketAddress remoteAddress();

    boolean isSecure();

    /** Returns the subject of the client's verified certificate, or null. */
    @Nullable
    String certificateSubject();

    /** Sends a copy of the first {@code length} bytes. */
    void send(byte[] bytes, int length);

    /** Returns the bytes that the socket has not taken yet. {@link Connection#onSent} reports a later decrease. */
    long unsentBytes();

    void setReading(boolean reading);

    /** Closes the socket, and drops the unsent bytes. */
    void close();
}
