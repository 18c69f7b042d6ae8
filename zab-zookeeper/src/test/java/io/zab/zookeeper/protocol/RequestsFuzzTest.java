package io.zab.zookeeper.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.testkit.internal.fuzz.FuzzTarget;
import io.zab.testkit.internal.fuzz.Fuzzing;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.wire.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes the path from a client's bytes through the log to the replies. The input is a series of chunks, each with a byte
 * of flags, a length of two bytes and its content. The lowest two bits of the flags choose one of four connections.
 */
class RequestsFuzzTest implements FuzzTarget {
    private static final int CLIENT = 3;
    /** The content brings its own frame lengths, and a new connection its own handshake. */
    private static final int RAW = 4;
    /** The log does not run before the next chunk. */
    private static final int PIPELINE = 8;

    private static final int DISCONNECT = 16;
    private static final int WAIT = 32;
    private static final int NO_CAPACITY = 64;

    private static final int CHUNK_HEADER_BYTES = 3;
    private static final int WAIT_TICKS = 5;
    private static final int TREE_BYTES_MAX = 4000;

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedRequestsGetRepliesAndLeaveNothingBehind() throws IOException {
        Fuzzing.runMutations(this, 1, 1000);
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (int seed = 0; seed < 12; seed++) {
            seeds.add(randomSeed(new Random(seed)));
        }
        byte[] password = new LoneServer(TREE_BYTES_MAX).randomBytes(16);
        long firstSession = Zxid.of(1, 1).value();
        byte[] move = Call.encode(new ConnectRequest(0, 1, 4000, firstSession, password, false));
        String response = "username=\"ann\",realm=\"zk-sasl-md5\",nonce=\"a\",nc=00000001,cnonce=\"b\",response=0";
        seeds.add(join(
                chunk(0, RandomCalls.create("/e", null, RandomCalls.OPEN, 3)),
                chunk(0, Call.of(OpCode.createTTL, new CreateTTLRequest("/t", null, RandomCalls.OPEN, 5, 1))),
                chunk(1 | RAW | WAIT, Call.frameOf(move, new byte[0])),
                chunk(1, Call.auth("digest", LoneServer.SUPER_LOGIN)),
                chunk(1 | WAIT, Call.of(OpCode.ping)),
                chunk(2, Call.of(OpCode.sasl, new GetSASLRequest(new byte[0]))),
                chunk(2 | WAIT, Call.of(OpCode.sasl, new GetSASLRequest(response.getBytes(StandardCharsets.UTF_8)))),
                chunk(
                        3 | RAW | WAIT,
                        join(LoneServer.HANDSHAKE, Call.of(OpCode.closeSession).frame(1)))));
        return seeds;
    }

    private byte[] randomSeed(Random random) throws IOException {
        RandomCalls calls = new RandomCalls(random, "/h");
        byte[] seed = join(
                chunk(0, RandomCalls.create("/h", null, RandomCalls.OPEN, 0)),
                chunk(0, Call.auth("digest", RandomCalls.LOGINS.get(0))),
                chunk(1, calls.setWatches(0)));
        for (int i = 0; i < 20; i++) {
            byte[] next = chunk(random.nextInt(3) | (random.nextBoolean() ? PIPELINE : 0), calls.next());
            seed = parse(next) ? join(seed, next) : seed;
        }
        return join(seed, chunk(0, Call.of(OpCode.closeSession)));
    }

    private static byte[] chunk(int flags, Call call) {
        byte[] frame = call.frame(1);
        return chunk(flags, Arrays.copyOfRange(frame, Integer.BYTES, frame.length));
    }

    private static byte[] chunk(int flags, byte[] content) {
        return ByteBuffer.allocate(CHUNK_HEADER_BYTES + content.length)
                .put((byte) flags)
                .putShort((short) content.length)
                .put(content)
                .array();
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    /** Returns false if a request got {@code MarshallingError}. */
    @Override
    public boolean parse(byte[] input) throws IOException {
        LoneServer server = new LoneServer(TREE_BYTES_MAX);
        List<LoneServer.Client> clients = run(server, input);
        clients.forEach(LoneServer.Client::disconnect);
        server.settle();

        ZkStatus status = server.frontend.status();
        assertThat(new long[] {
                    status.connections(),
                    status.watches(),
                    status.watchedPaths(),
                    status.clientBytes(),
                    status.outstandingRequests()
                })
                .containsOnly(0);
        assertThat(status.treeBytes()).isLessThanOrEqualTo(TREE_BYTES_MAX + TREE_BYTES_MAX / 32);
        StateChecks.checkSnapshot(server.machine.state());
        return clients.stream()
                .flatMap(client -> client.frames.stream())
                .noneMatch(frame -> frame.getInt(12) == ErrorCode.MARSHALLING_ERROR.code());
    }

    /** Returns the records that the input makes a server propose. */
    static List<byte[]> logOf(byte[] input) {
        LoneServer server = new LoneServer(TREE_BYTES_MAX);
        run(server, input);
        return server.log;
    }

    private static List<LoneServer.Client> run(LoneServer server, byte[] input) {
        List<LoneServer.Client> all = new ArrayList<>();
        LoneServer.@Nullable Client[] current = new LoneServer.Client[CLIENT + 1];
        for (ByteBuffer in = ByteBuffer.wrap(input); in.remaining() >= CHUNK_HEADER_BYTES; ) {
            int flags = in.get();
            byte[] content = new byte[Math.min(in.getChar(), in.remaining())];
            in.get(content);
            LoneServer.Client client = current[flags & CLIENT];
            if (client == null || client.closed) {
                client = (flags & RAW) != 0 ? server.new Client() : server.connect();
                current[flags & CLIENT] = client;
                all.add(client);
            }
            server.hasCapacity = (flags & NO_CAPACITY) == 0;
            server.frontend.onCapacity();
            client.write((flags & RAW) != 0 ? content : Call.frameOf(content, new byte[0]));
            if ((flags & DISCONNECT) != 0) {
                client.disconnect();
            }
            if ((flags & PIPELINE) == 0) {
                server.settle();
            }
            for (int i = 0; (flags & WAIT) != 0 && i < WAIT_TICKS; i++) {
                server.tick();
            }
        }
        server.settle();
        return all;
    }
}
