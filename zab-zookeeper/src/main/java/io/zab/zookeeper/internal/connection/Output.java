package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.connection.Chunks.Chunk;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.Reply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;

/** The frames for one client that wait for the next flush, for the lease or for its socket. */
final class Output {
    /** A reply above this size fails, unless requests may be longer. Clients accept 1 MiB by default. */
    private static final int FRAME_BYTES_MAX = 32 << 20;

    private static final int EVENT_XID = -1;
    private static final int STATE_CONNECTED = 3;

    /** The length, the xid, the zxid and the error. They differ between replies with the same body. */
    private static final int HEADER_BYTES = 20;

    private static final int SHARED_BYTES_MIN = 16 * 1024;
    private static final int SLOT_BYTES = 6;
    private static final int SLOTS_KEPT = 16;

    private final Chunks chunks;
    private ArrayDeque<Chunk> queue = new ArrayDeque<>();
    /** The most chunks that the queue has held. Its array does not shrink. */
    private int slots;

    private int sentOfFirst;
    private long queuedBytes;
    /** The newest frames, which follow those in the queue. */
    private final JuteWriter out = new JuteWriter();

    private final int frameBytesMax;
    private long droppedBytes;

    Output(Chunks chunks, long clientBytesMax, int requestBytesMax) {
        this.chunks = chunks;
        this.frameBytesMax = (int) Math.min(Math.max(FRAME_BYTES_MAX, 2L * requestBytesMax), clientBytesMax / 2);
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

    long size() {
        return queuedBytes + out.size();
    }

    /** Also counts the frames that were too large since the last flush, because encoding them took as long. */
    long encodedBytes() {
        return size() + droppedBytes;
    }

    /** Returns the memory that {@link Chunks} does not count. */
    long ownBytes() {
        return size() == 0 ? 0 : out.capacity() + (long) SLOT_BYTES * slots;
    }

    /** Appends a frame, or returns false and appends nothing if it is too large. */
    boolean add(Reply.Body frame) {
        int start = out.size();
        out.limit(start + frameBytesMax);
        try {
            frame.writeTo(out.writeInt(0));
        } catch (JuteWriter.LimitException _) {
            seal(start);
            out.release();
            droppedBytes += frameBytesMax;
            return false;
        }
        out.setInt(start, out.size() - start - Integer.BYTES);
        if (out.size() - start >= SHARED_BYTES_MIN) {
            seal(start + HEADER_BYTES);
            for (int from = start + HEADER_BYTES; from < out.size(); from += Chunks.BYTES_MAX) {
                enqueue(chunks.intern(out.array(), from, Math.min(out.size(), from + Chunks.BYTES_MAX)));
            }
            out.release();
        } else if (out.size() > Chunks.BYTES_MAX - SHARED_BYTES_MIN) {
            sealAll();
        }
        return true;
    }

    /** Appends a frame that other connections get too. */
    void addShared(Chunk frame) {
        sealAll();
        enqueue(frame);
    }

    private void sealAll() {
        seal(out.size());
        out.release();
    }

    private void seal(int length) {
        if (length > 0) {
            enqueue(new Chunk(Arrays.copyOf(out.array(), length)));
        }
    }

    private void enqueue(Chunk chunk) {
        queue.add(chunk);
        chunks.hold(chunk);
        queuedBytes += chunk.bytes.length;
        slots = Math.max(slots, queue.size());
    }

    /** Appends the answer to a four-letter word, which has no length. */
    void addText(String text) {
        out.writeRaw(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends the first bytes. A blocked socket keeps its own copy of them, so it gets at most {@code bytesMax}. */
    void sendTo(ClientChannel channel, int bytesMax) {
        if (queue.isEmpty() && out.size() <= bytesMax) {
            channel.send(out.array(), out.size());
            discard();
            return;
        }
        sealAll();
        ByteBuffer slice = chunks.slice.clear().limit(Math.min(bytesMax, Chunks.BYTES_MAX));
        while (slice.hasRemaining() && !queue.isEmpty()) {
            byte[] first = queue.getFirst().bytes;
            int length = Math.min(slice.remaining(), first.length - sentOfFirst);
            slice.put(first, sentOfFirst, length);
            sentOfFirst += length;
            if (sentOfFirst == first.length) {
                chunks.release(queue.removeFirst());
                sentOfFirst = 0;
            }
        }
        queuedBytes -= slice.position();
        channel.send(slice.array(), slice.position());
        if (queue.isEmpty()) {
            discard();
        }
    }

    void discard() {
        while (!queue.isEmpty()) {
            chunks.release(queue.removeFirst());
        }
        if (slots > SLOTS_KEPT) {
            queue = new ArrayDeque<>();
        }
        slots = 0;
        sentOfFirst = 0;
        queuedBytes = 0;
        droppedBytes = 0;
        out.release();
    }
}
