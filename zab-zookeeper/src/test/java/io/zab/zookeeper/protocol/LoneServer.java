package io.zab.zookeeper.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.zookeeper.internal.auth.Credentials;
import io.zab.zookeeper.internal.auth.Digests;
import io.zab.zookeeper.internal.auth.Policy;
import io.zab.zookeeper.internal.connection.ClientChannel;
import io.zab.zookeeper.internal.connection.ClientFrames;
import io.zab.zookeeper.internal.connection.Connection;
import io.zab.zookeeper.internal.connection.Frontend;
import io.zab.zookeeper.internal.connection.ServerSettings;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.ZkStateMachine;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.proto.ConnectRequest;
import org.jspecify.annotations.Nullable;

/** A deterministic server on an ideal log, without sockets or threads. */
final class LoneServer implements Host {
    static final String SUPER_LOGIN = "super:secret";
    static final byte[] HANDSHAKE =
            Call.frameOf(Call.encode(new ConnectRequest(0, 0, 4000, 0, new byte[16], false)), new byte[0]);

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Timing TIMING = new Timing(4 * SECOND, 40 * SECOND, SECOND / 2, 2 * SECOND, SECOND);
    private static final Credentials CREDENTIALS =
            new Credentials(Digests.identityOf(SUPER_LOGIN), Map.of("ann", "secret"), null, Policy.DEFAULT);

    final ZkStateMachine machine = new ZkStateMachine();
    final List<byte[]> log = new ArrayList<>();
    final Frontend frontend;
    boolean hasCapacity = true;
    long wallOffsetMillis;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private long now;

    LoneServer(long treeBytesMax) {
        frontend = new Frontend(
                this,
                new ServerSettings(1, TIMING, 0, treeBytesMax, 256 << 20, 0, 10_000, CREDENTIALS, Set.of()),
                _ -> null);
        frontend.leader().onLeading(epoch());
        frontend.tick();
    }

    /** One connection, with the frames that the server has sent to it. */
    final class Client implements ClientChannel {
        final List<ByteBuffer> frames = new ArrayList<>();
        boolean closed;

        private final ClientFrames.Splitter stream = new ClientFrames.Splitter();
        private final Connection connection = frontend.accept(this);

        void write(byte[] bytes) {
            connection.onBytes(ByteBuffer.wrap(bytes));
        }

        /** Returns the last frame that has arrived once the server is idle. */
        ByteBuffer call(Call call) {
            write(call.frame(1));
            settle();
            return frames.get(frames.size() - 1);
        }

        int errorOf(Call call) {
            return call(call).getInt(12);
        }

        void succeed(Call call) {
            assertThat(errorOf(call)).as("the error of %s", call).isZero();
        }

        void disconnect() {
            connection.onClosed();
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }

        @Override
        public boolean isSecure() {
            return false;
        }

        @Override
        public @Nullable String certificateSubject() {
            return null;
        }

        @Override
        public void send(byte[] bytes, int length) {
            frames.addAll(stream.add(bytes, length));
        }

        @Override
        public long unsentBytes() {
            return 0;
        }

        @Override
        public void setReading(boolean reading) {}

        @Override
        public void close() {
            closed = true;
        }
    }

    /** Returns a client with a new session. */
    Client connect() {
        Client client = new Client();
        client.write(HANDSHAKE);
        settle();
        client.frames.clear();
        return client;
    }

    AppliedCommand apply(byte[] record) {
        log.add(record);
        AppliedCommand applied = machine.apply(
                ByteBuffer.wrap(record),
                new Transaction(
                        Zxid.of(epoch(), log.size()),
                        PeerId.of(1),
                        Instant.ofEpochMilli(wallMillis()),
                        ByteBuffer.wrap(record)));
        frontend.advance();
        frontend.onApplied(applied);
        return applied;
    }

    /** Runs until the server has nothing left to do. */
    void settle() {
        while (true) {
            if (frontend.flush()) {
                frontend.resume();
            } else if (tasks.isEmpty()) {
                return;
            } else {
                tasks.remove().run();
            }
        }
    }

    void tick() {
        now += TIMING.tick();
        frontend.tick();
        settle();
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long wallMillis() {
        return TimeUnit.NANOSECONDS.toMillis(now) + wallOffsetMillis;
    }

    @Override
    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        Arrays.fill(bytes, (byte) 1);
        return bytes;
    }

    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public boolean isFollowedBy(int peer) {
        return true;
    }

    @Override
    public boolean tryWrite(byte[] command, Consumer<Outcome> failed) {
        return hasCapacity && tasks.add(() -> apply(command));
    }

    @Override
    public void control(byte[] command, Consumer<Outcome> done) {
        tasks.add(() -> {
            apply(command);
            done.accept(Outcome.APPLIED);
        });
    }

    @Override
    public void readBarrier(long deadlineNanos, Consumer<Boolean> done) {
        tasks.add(() -> done.accept(true));
    }
}
