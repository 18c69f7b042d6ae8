package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.Reply;
import java.nio.charset.StandardCharsets;

/** The frames for one client that wait for the next flush, or for the lease. */
final class Output {
    /** A reply above this size fails. Clients accept 1 MiB by default. */
    private static final int FRAME_BYTES_MAX = 32 << 20;

    private static final int EVENT_XID = -1;
    private static final int STATE_CONNECTED = 3;

    private final JuteWriter out = new JuteWriter();
    private final int frameBytesMax;
    private long droppedBytes;

    Output(long clientBytesMax) {
        this.frameBytesMax = (int) Math.min(FRAME_BYTES_MAX, clientBytesMax / 2);
    }

    static Reply.Body reply(int xid, long zxid, Reply reply) {
        return out -> reply.body()
                .writeTo(
                        out.writeInt(xid).writeLong(zxid).writeInt(reply.error().code()));
    }

    static Reply.Body event(Change.Type type, String path, long zxid) {
        return reply(
                EVENT_XID,
                zxid,
                Reply.of(out ->
                        out.writeInt(type.code()).writeInt(STATE_CONNECTED).writeString(path)));
    }

    int size() {
        return out.size();
    }

    /** Also counts the frames that were too large since the last flush, because encoding them took as long. */
    long encodedBytes() {
        return out.size() + droppedBytes;
    }

    int capacity() {
        return out.capacity();
    }

    /** Appends a frame, or returns false and appends nothing if it is too large. */
    boolean add(Reply.Body frame) {
        int start = out.size();
        out.limit(start + frameBytesMax);
        try {
            frame.writeTo(out.writeInt(0));
        } catch (JuteWriter.LimitException e) {
            out.truncate(start);
            droppedBytes += frameBytesMax;
            return false;
        }
        out.setInt(start, out.size() - start - Integer.BYTES);
        return true;
    }

    /** Appends the answer to a four-letter word, which has no length. */
    void addText(String text) {
        out.writeRaw(text.getBytes(StandardCharsets.UTF_8));
    }

    void sendTo(ClientChannel channel) {
        channel.send(out.array(), out.size());
        discard();
    }

    void discard() {
        droppedBytes = 0;
        out.release();
    }
}
