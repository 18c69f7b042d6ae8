package io.zab.zookeeper.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.connection.ClientFrames.Welcome;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Both ends of a client's socket. As with TCP, sent bytes wait while the server does not read. */
final class ScriptedSocket implements ClientChannel {
    private static final int READ_BYTES = 64 * 1024;

    final ArrayDeque<byte[]> received = new ArrayDeque<>();
    final ArrayDeque<byte[]> unsent = new ArrayDeque<>();
    boolean closed;
    boolean serverReads = true;
    boolean clientReads = true;

    private final ScriptedNode node;
    private final InetSocketAddress address;
    final Connection connection;
    private final ArrayDeque<ByteBuffer> unread = new ArrayDeque<>();
    private final ClientFrames.Splitter stream = new ClientFrames.Splitter();
    private Welcome welcome;

    ScriptedSocket(ScriptedNode node, int address) {
        this.node = node;
        this.address = new InetSocketAddress("127.0." + address / 256 + "." + address % 256, 1000);
        this.connection = node.frontend.accept(this);
        node.flush();
    }

    /** Sends frames at once, and delivers as many waiting bytes as the server reads. */
    ScriptedSocket send(byte[]... frames) {
        byte[] bytes = ClientFrames.join(frames);
        for (int start = 0; start < bytes.length; start += READ_BYTES) {
            unread.add(ByteBuffer.wrap(bytes, start, Math.min(READ_BYTES, bytes.length - start)));
        }
        while (serverReads && !closed && !unread.isEmpty()) {
            connection.onBytes(unread.removeFirst());
            node.flush();
        }
        return this;
    }

    Answer call(byte[] request) {
        send(request);
        node.settle();
        List<Answer> answers = answers();
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    /** Takes what the server could not send while the client did not read. */
    void readUnsent() {
        received.addAll(unsent);
        unsent.clear();
        connection.onSent();
        node.flush();
    }

    /** Reads until at least one more frame is complete, or nothing is left. */
    List<Answer> readNext() {
        List<Answer> answers = answers();
        while (answers.isEmpty() && !unsent.isEmpty()) {
            readUnsent();
            answers = answers();
        }
        return answers;
    }

    void endInput() {
        connection.onEndOfInput();
        node.flush();
    }

    void disconnect() {
        connection.onClosed();
        node.flush();
    }

    Welcome welcome() {
        if (welcome == null) {
            ByteBuffer bytes = ByteBuffer.wrap(received.removeFirst());
            welcome = Welcome.of(nextFrame(bytes));
            received.addFirst(Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit()));
        }
        return welcome;
    }

    /** Removes and returns the replies and events that have arrived. */
    List<Answer> answers() {
        List<Answer> answers = new ArrayList<>();
        while (!received.isEmpty()) {
            byte[] bytes = received.removeFirst();
            stream.add(bytes, bytes.length).forEach(frame -> answers.add(Answer.of(frame)));
        }
        return answers;
    }

    List<Integer> xids() {
        return answers().stream().map(Answer::xid).toList();
    }

    private static ByteBuffer nextFrame(ByteBuffer bytes) {
        int length = bytes.getInt();
        bytes.position(bytes.position() + length);
        return bytes.slice(bytes.position() - length, length);
    }

    // ---- ClientChannel

    @Override
    public InetSocketAddress remoteAddress() {
        return address;
    }

    @Override
    public boolean isSecure() {
        return false;
    }

    @Override
    public String certificateSubject() {
        return null;
    }

    @Override
    public void send(byte[] bytes, int length) {
        assertThat(closed).isFalse();
        (clientReads ? received : unsent).add(Arrays.copyOf(bytes, length));
    }

    @Override
    public long unsentBytes() {
        return unsent.stream().mapToLong(bytes -> bytes.length).sum();
    }

    @Override
    public void setReading(boolean reading) {
        serverReads = reading;
    }

    @Override
    public void close() {
        closed = true;
        unsent.clear();
    }
}
