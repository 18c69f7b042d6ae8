package io.zab.server.deploy;

import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.server.ChildJvm;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.UUID;

/** A client without threads, which reads nothing after its attach. */
final class StalledClient implements AutoCloseable {
    private static final int GREETING = 0x7A616201;

    private final Socket socket = new Socket();
    private final DataOutputStream out;
    private final DataInputStream in;

    StalledClient(int port, String token) throws IOException {
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout((int) ChildJvm.DEADLINE.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        in = new DataInputStream(socket.getInputStream());
        out.writeInt(GREETING);
        send(new Frame.Hello(
                Frame.PROTOCOL,
                token,
                Application.UNNAMED,
                "",
                Duration.ofHours(1).toNanos(),
                false));
        in.readInt();
    }

    /** Returns false if the server refuses the connection. */
    boolean beginAttach() throws IOException {
        if (!(read() instanceof Frame.Welcome)) {
            return false;
        }
        send(new Frame.Attach(UUID.randomUUID(), 0, 1));
        return true;
    }

    /** Asks for a reset and for many copies of a value, and then stops in the middle of a frame. */
    void stall(String prefix, String key) {
        try {
            while (!(read() instanceof Frame.Attached)) {}
            send(new Frame.Ask(1, false, new Query.Changes(prefix, 0, true)));
            for (int number = 2; number < Frame.QUERIES_MAX; number++) {
                write(new Frame.Ask(number, false, new Query.Versions(key, 1)));
            }
            out.writeInt(1 << 20);
            out.flush();
        } catch (IOException _) {
            // The server may close a link that holds too much.
        }
    }

    private Frame read() throws IOException {
        return Frames.decode(in.readNBytes(in.readInt()));
    }

    private void write(Frame frame) throws IOException {
        byte[] bytes = Frames.encode(frame);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private void send(Frame frame) throws IOException {
        write(frame);
        out.flush();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
