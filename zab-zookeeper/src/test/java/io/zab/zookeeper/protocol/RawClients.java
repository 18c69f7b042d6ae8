package io.zab.zookeeper.protocol;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.jspecify.annotations.Nullable;

/** Numbered clients of one server, on plain sockets. Each action returns what all of them received. */
final class RawClients implements Closeable {
    /** What a handshake asks for. */
    enum Claim {
        NEW_SESSION,
        LAST_SESSION,
        WRONG_PASSWORD,
        FUTURE_ZXID
    }

    private record Session(long id, byte[] password) {}

    private record Link(Socket socket, DataInputStream in) {}

    private record Received(int client, int op, byte @Nullable [] frame) {}

    private static final Call PING = Call.of(OpCode.ping);

    final Transcriber transcriber = new Transcriber();

    private final int port;
    private final Map<Integer, Link> links = new TreeMap<>();
    private final Map<Integer, Session> sessions = new HashMap<>();
    private int lastXid;

    RawClients(int port) {
        this.port = port;
    }

    /** Returns the number of requests, without handshakes and pings. */
    int requests() {
        return lastXid;
    }

    List<String> connect(int client, Claim claim, int timeoutMillis, boolean readOnlyFlag) throws IOException {
        Link old = links.remove(client);
        Socket socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        Link link = new Link(socket, new DataInputStream(new BufferedInputStream(socket.getInputStream())));
        links.put(client, link);
        Session session = claim == Claim.NEW_SESSION
                ? new Session(0, new byte[16])
                : Objects.requireNonNull(sessions.get(client));
        byte[] request = Call.encode(new ConnectRequest(
                0,
                claim == Claim.FUTURE_ZXID ? Long.MAX_VALUE : transcriber.zxidOf(transcriber.writeCount()),
                timeoutMillis,
                session.id(),
                claim == Claim.WRONG_PASSWORD ? new byte[16] : session.password(),
                false));
        socket.getOutputStream()
                .write(Call.frameOf(Arrays.copyOf(request, request.length - (readOnlyFlag ? 0 : 1)), new byte[0]));

        List<String> lines = new ArrayList<>();
        byte[] frame = readFrame(link);
        boolean accepted = frame != null && handshake(client, frame, lines);
        if (!accepted) {
            lines.add("closed: " + (frame == null || readFrame(link) == null));
            disconnect(client);
        }
        if (old != null) {
            lines.add("the old connection is closed: " + (readFrame(old) == null));
            old.socket().close();
        }
        return lines;
    }

    private boolean handshake(int client, byte[] frame, List<String> lines) throws IOException {
        ByteArrayInputStream bytes = new ByteArrayInputStream(frame);
        InputArchive in = BinaryInputArchive.getArchive(bytes);
        String head = "version " + in.readInt("") + " timeout " + in.readInt("");
        Session session = new Session(in.readLong(""), in.readBuffer(""));
        lines.add(head + " session " + transcriber.session(session.id()) + " password "
                + (session.id() == 0 ? Arrays.toString(session.password()) : session.password().length) + " rest "
                + Arrays.toString(bytes.readAllBytes()));
        transcriber.seen.add(session.id() == 0 ? "expired" : "connected");
        if (session.id() != 0) {
            sessions.put(client, session);
        }
        return session.id() != 0;
    }

    List<String> disconnect(int client) throws IOException {
        Objects.requireNonNull(links.remove(client)).socket().close();
        return List.of();
    }

    /** Sends the calls without waiting in between. A ping then collects the events of each other client. */
    List<String> send(int client, List<Call> calls, boolean expectClose) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        calls.forEach(call -> frames.writeBytes(call.frame(++lastXid)));
        Objects.requireNonNull(links.get(client)).socket().getOutputStream().write(frames.toByteArray());
        List<Received> received = new ArrayList<>();
        for (Call call : calls) {
            readReply(client, call.op(), received);
        }
        if (expectClose) {
            readReply(client, OpCode.ping, received);
            disconnect(client);
        }
        List<Integer> others =
                links.keySet().stream().filter(other -> other != client).toList();
        for (int other : others) {
            Objects.requireNonNull(links.get(other)).socket().getOutputStream().write(PING.frame(0));
        }
        for (int other : others) {
            readReply(other, OpCode.ping, received);
        }
        return describe(received, calls.get(0).op() == OpCode.closeSession);
    }

    private void readReply(int client, int op, List<Received> received) throws IOException {
        byte[] frame;
        do {
            frame = readFrame(Objects.requireNonNull(links.get(client)));
            received.add(new Received(client, op, frame));
        } while (frame != null && ByteBuffer.wrap(frame).getInt() == Transcriber.EVENT_XID);
        if (frame != null) {
            transcriber.noteReply(op, frame);
        }
    }

    /** ZooKeeper deletes the nodes of a session in the order of a hash set, so those events are sorted. */
    private List<String> describe(List<Received> received, boolean sortEvents) throws IOException {
        List<String> lines = new ArrayList<>();
        int firstEvent = 0;
        for (Received next : received) {
            String text = next.frame() == null ? "closed" : transcriber.describe(next.op(), next.frame());
            if (sortEvents && !text.startsWith("event")) {
                lines.subList(firstEvent, lines.size()).sort(null);
                firstEvent = lines.size() + 1;
            }
            lines.add("client " + next.client() + ": " + text);
        }
        return lines;
    }

    /** Returns null if the server has closed the connection. */
    private static byte @Nullable [] readFrame(Link link) throws IOException {
        try {
            return link.in().readNBytes(link.in().readInt());
        } catch (EOFException | SocketException _) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        for (Link link : links.values()) {
            link.socket().close();
        }
    }
}
