package io.zab.zookeeper.internal.wire;

import java.util.Objects;

/**
 * The first frame of a connection.
 *
 * @param session 0 asks for a new session
 * @param hasReadOnlyFlag whether the client sent the optional last byte, and therefore expects one in the reply
 */
public record ConnectRequest(
        long lastZxidSeen, int timeoutMillis, long session, byte[] password, boolean hasReadOnlyFlag) {
    public static final int PASSWORD_BYTES = 16;

    public static ConnectRequest read(JuteReader in) throws MalformedException {
        in.readInt(); // The protocol version is always 0.
        return new ConnectRequest(
                in.readLong(),
                in.readInt(),
                in.readLong(),
                Objects.requireNonNullElse(in.readBuffer(), new byte[0]),
                in.remaining() > 0);
    }

    public Reply.Body accept(long id, int negotiatedMillis, byte[] secret) {
        return out -> {
            out.writeInt(0).writeInt(negotiatedMillis).writeLong(id).writeBuffer(secret);
            if (hasReadOnlyFlag) {
                out.writeBoolean(false);
            }
        };
    }

    /** Returns the reply that clients take as the end of their session. */
    public Reply.Body expired() {
        return accept(0, 0, new byte[PASSWORD_BYTES]);
    }
}
