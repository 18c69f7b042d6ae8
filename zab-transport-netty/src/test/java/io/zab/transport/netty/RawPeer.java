package io.zab.transport.netty;

import io.zab.PeerAddress;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.wire.Wire;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A scripted socket client that sends exactly the bytes that a test gives it and never responds on its own. */
final class RawPeer implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    RawPeer(PeerAddress to) throws IOException {
        this(to, 64 << 10);
    }

    RawPeer(PeerAddress to, int receiveBytes) throws IOException {
        this(connect(to, receiveBytes));
    }

    /** Uses a connected socket, which may be a TLS socket. */
    RawPeer(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout(20_000);
        in = new DataInputStream(socket.getInputStream());
        out = socket.getOutputStream();
    }

    static Socket connect(PeerAddress to, int receiveBytes) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(receiveBytes);
        socket.connect(new InetSocketAddress(to.host(), to.port()), 20_000);
        return socket;
    }

    RawPeer send(byte[] bytes) throws IOException {
        out.write(bytes);
        return this;
    }

    RawPeer send(Wire.Frame frame) throws IOException {
        return send(Wiring.bytes(frame));
    }

    RawPeer preface(int min, int max) throws IOException {
        return send(ByteBuffer.allocate(8)
                .putInt(HelloCodec.MAGIC)
                .putShort((short) min)
                .putShort((short) max)
                .array());
    }

    RawPeer hello(Hello hello, long number) throws IOException {
        return preface(HelloCodec.VERSION_MIN, HelloCodec.VERSION_MAX).send(HelloCodec.encode(hello, number));
    }

    RawPeer ready() throws IOException {
        return send(Wire.Frame.newBuilder()
                .setReady(Wire.Ready.getDefaultInstance())
                .build());
    }

    /** Performs the handshake as the connecting side. */
    RawPeer link(Hello hello, long number) throws IOException {
        hello(hello, number);
        readPreface();
        Wire.Frame answer = read();
        if (!answer.hasHello()) {
            throw new AssertionError("Expected a hello, but received " + answer);
        }
        return ready();
    }

    /** Returns the highest version that the other side offers. */
    int readPreface() throws IOException {
        if (in.readInt() != HelloCodec.MAGIC) {
            throw new AssertionError("no preface");
        }
        return in.readInt() & 0xFFFF;
    }

    /** Reads the next frame and skips its raw bytes. */
    Wire.Frame read() throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readInt();
        in.readFully(bytes);
        Wire.Frame frame = Wire.Frame.parseFrom(bytes);
        in.skipNBytes(frame.getRawHere());
        return frame;
    }

    /** Counts the bytes received until the other side closes or resets the connection. */
    int bytesUntilClosed() throws IOException {
        int count = 0;
        try {
            while (in.read() >= 0) {
                count++;
            }
        } catch (java.net.SocketException _) {
            return count;
        }
        return count;
    }

    /** Resets the connection, like a killed process with unread data. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
