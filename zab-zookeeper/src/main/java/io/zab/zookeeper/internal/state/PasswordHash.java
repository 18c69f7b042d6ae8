package io.zab.zookeeper.internal.state;

import io.zab.zookeeper.internal.auth.Digests;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import java.nio.ByteBuffer;

/** The first 128 bits of the SHA-256 of a session's password. The password itself is never stored. */
public record PasswordHash(long high, long low) {
    public static PasswordHash of(byte[] password) {
        ByteBuffer hash = ByteBuffer.wrap(Digests.sha256().digest(password));
        return new PasswordHash(hash.getLong(), hash.getLong());
    }

    static PasswordHash read(JuteReader in) throws MalformedException {
        return new PasswordHash(in.readLong(), in.readLong());
    }

    JuteWriter writeTo(JuteWriter out) {
        return out.writeLong(high).writeLong(low);
    }
}
