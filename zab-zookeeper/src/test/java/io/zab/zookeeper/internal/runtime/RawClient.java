package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.hello;
import static io.zab.zookeeper.internal.connection.ClientFrames.request;

import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.connection.ClientFrames.Welcome;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Reply;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A socket that sends exactly the given frames, and never reconnects. */
final class RawClient implements AutoCloseable {
    static final int SESSION_MILLIS = 40_000;

    final Socket socket;
    private final DataInputStream in;

    RawClient(InetSocketAddress address) throws IOException {
        this(new Socket(address.getAddress(), address.getPort()));
    }

    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout((int) SingleNode.WAIT.toMillis());
        socket.setTcpNoDelay(true);
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    static RawClient connect(InetSocketAddress address) throws IOException {
        RawClient client = new RawClient(address);
        client.open();
        return client;
    }

    /** Sends a line and closes its own side, as {@code echo word | nc} does. Returns the answer. */
    static String ask(InetSocketAddress address, String word) throws IOException {
        try (RawClient client = new RawClient(address)) {
            client.send((word + "\n").getBytes(StandardCharsets.US_ASCII));
            client.socket.shutdownOutput();
            return new String(client.in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    Welcome open() throws IOException {
        return shake(hello(SESSION_MILLIS));
    }

    Welcome shake(byte[] hello) throws IOException {
        send(hello);
        return Welcome.of(frame());
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    Answer read() throws IOException {
        return Answer.of(frame());
    }

    Answer call(byte[] request) throws IOException {
        send(request);
        return read();
    }

    /** Returns the connection's identities as {@code scheme:name}. */
    List<String> whoAmI() throws IOException {
        ByteBuffer body = call(request(1, OpCode.WHO_AM_I, Reply.Body.NONE)).body();
        JuteReader ids = new JuteReader(body.array(), body.arrayOffset(), body.limit());
        List<String> names = new ArrayList<>();
        for (int count = ids.readInt(); count > 0; count--) {
            names.add(ids.readString() + ":" + ids.readString());
        }
        return names;
    }

    /** Waits until the server closes the connection, and returns how many bytes it sent first. */
    int awaitClosed() throws IOException {
        try {
            return in.readAllBytes().length;
        } catch (SocketException _) {
            return 0;
        }
    }

    private ByteBuffer frame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
