package io.zab.zookeeper.sim;

import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.OpCode;
import java.util.List;
import java.util.function.Consumer;

/** Encodes what a client sends. */
final class Frames {
    static final int PING_XID = -2;

    private Frames() {}

    static byte[] connect(long lastZxid, long timeoutNanos, long session, byte[] password) {
        return frame(out -> out.writeInt(0)
                .writeLong(lastZxid)
                .writeInt((int) (timeoutNanos / 1_000_000))
                .writeLong(session)
                .writeBuffer(password));
    }

    static byte[] request(int xid, int opCode, Consumer<JuteWriter> body) {
        return frame(out -> body.accept(out.writeInt(xid).writeInt(opCode)));
    }

    static byte[] ping() {
        return request(PING_XID, OpCode.PING, _ -> {});
    }

    static Consumer<JuteWriter> createEphemeral(String path, byte[] data) {
        return out -> {
            out.writeString(path).writeBuffer(data);
            AclEntry.writeList(List.of(new AclEntry(AclEntry.ALL, new Id("world", "anyone"))), out);
            out.writeInt(1);
        };
    }

    private static byte[] frame(Consumer<JuteWriter> body) {
        JuteWriter out = new JuteWriter().writeInt(0);
        body.accept(out);
        out.setInt(0, out.size() - Integer.BYTES);
        return out.finish();
    }
}
