package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;

/**
 * A session on a blocking socket. ZooKeeper's client needs two threads per session, which is too many for thousands of
 * them. Sending and receiving are separate steps, so that one thread can keep many sessions busy.
 */
final class RawSession implements AutoCloseable {
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;
    private static final int PASSWORD_BYTES = 16;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private int xid;
    private int awaitedXid;

    /** Connects and sends the handshake. */
    RawSession(int port, int timeoutMillis) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) Waits.LIMIT.toMillis());
            socket.connect(new InetSocketAddress(Loopback.HOST, port), (int) Waits.LIMIT.toMillis());
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 256));
            // The protocol version, last zxid, session id, password and read-only flag are all zero.
            send(frame(0).putInt(0)
                    .putLong(0)
                    .putInt(timeoutMillis)
                    .putLong(0)
                    .putInt(PASSWORD_BYTES)
                    .put(new byte[PASSWORD_BYTES + 1]));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Waits for the reply to the handshake, and returns the granted timeout in milliseconds. */
    int awaitSession() throws IOException {
        return receive().getInt(Integer.BYTES);
    }

    void sendPing() throws IOException {
        awaitedXid = PING_XID;
        send(frame(0).putInt(PING_XID).putInt(ZooDefs.OpCode.ping));
    }

    void sendExists(String path, boolean watch) throws IOException {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        awaitedXid = ++xid;
        send(frame(name.length)
                .putInt(xid)
                .putInt(ZooDefs.OpCode.exists)
                .putInt(name.length)
                .put(name)
                .put((byte) (watch ? 1 : 0)));
    }

    void sendClose() throws IOException {
        awaitedXid = ++xid;
        send(frame(0).putInt(xid).putInt(ZooDefs.OpCode.closeSession));
    }

    /** Requires that the next frame is a successful reply to the last request. */
    void awaitReply() throws IOException {
        checkHeader(receive(), awaitedXid);
    }

    /** Requires that the next frame reports a change of this node's data. */
    void awaitDataChange(String path) throws IOException {
        checkDataChange(receive(), path);
    }

    static void checkDataChange(ByteBuffer frame, String path) {
        checkHeader(frame, EVENT_XID);
        int type = frame.getInt();
        frame.getInt(); // The state of the session.
        byte[] name = new byte[frame.getInt()];
        frame.get(name);
        String changed = new String(name, StandardCharsets.UTF_8);
        if (type != Watcher.Event.EventType.NodeDataChanged.getIntValue() || !changed.equals(path)) {
            throw new IllegalStateException(
                    "Expected a data change of " + path + ", but got event type " + type + " for " + changed);
        }
    }

    private static void checkHeader(ByteBuffer frame, int expectedXid) {
        int actualXid = frame.getInt();
        frame.getLong(); // The zxid.
        int error = frame.getInt();
        if (actualXid != expectedXid || error != 0) {
            throw new IllegalStateException(
                    "Expected xid " + expectedXid + ", but got xid " + actualXid + " with error code " + error);
        }
    }

    /** Returns a buffer that fits the fixed fields of any request, positioned after the length. */
    private static ByteBuffer frame(int pathBytes) {
        return ByteBuffer.allocate(64 + pathBytes).position(Integer.BYTES);
    }

    private void send(ByteBuffer frame) throws IOException {
        frame.putInt(0, frame.position() - Integer.BYTES);
        socket.getOutputStream().write(frame.array(), 0, frame.position());
    }

    private ByteBuffer receive() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
