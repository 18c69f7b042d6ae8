package io.zab.zookeeper.protocol;

import static io.zab.zookeeper.protocol.RandomCalls.OPEN;
import static io.zab.zookeeper.protocol.RandomCalls.create;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.wire.ErrorCode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Test;

/** Requests that could cost far more than their size. The bytes that the thread allocates measure their work. */
class RequestCostTest {
    private static final long MIB = 1 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final LoneServer server = new LoneServer(Long.MAX_VALUE);
    private final LoneServer.Client client = server.connect();

    @Test
    void aclThatRepeatsALongLoginIsInvalid() {
        client.succeed(Call.auth("digest", "a".repeat(15_000) + ":secret"));

        assertThat(client.errorOf(create("/a", null, list(4000, n -> auth(n)), 0)))
                .isEqualTo(ErrorCode.INVALID_ACL.code());
    }

    @Test
    void multiFailsOnceItsAclsHaveExpandedTooFar() {
        logInOften();

        long allocated = cost(multi(500, n -> create("/a" + n, null, list(32, k -> auth(32 * n + k)), 0)));

        assertThat(tree().isEmpty()).isTrue();
        assertThat(allocated).isLessThan(96 * MIB);
    }

    @Test
    void multiExpandsARepeatedAclOnce() {
        logInOften();

        long allocated = cost(multi(500, n -> create("/a" + n, null, list(32, k -> auth(k)), 0)));

        assertThat(tree().size()).isEqualTo(Tree.INITIAL.size() + 500);
        assertThat(allocated).isLessThan(16 * MIB);
    }

    @Test
    void eventsDoNotParseTheAddressesOfAnAcl() {
        List<ACL> acl =
                list(4096, n -> new ACL(31, new Id("ip", n == 4095 ? "127.0.0.1" : "10.0." + n / 256 + "." + n % 256)));
        client.succeed(create("/a", null, acl, 0));
        client.succeed(Call.of(OpCode.addWatch, new AddWatchRequest("/a", 0)));
        client.frames.clear();

        long allocated = cost(multi(200, _ -> Call.of(OpCode.setData, new SetDataRequest("/a", null, -1))));

        assertThat(client.frames).hasSize(200 + 1);
        assertThat(allocated).isLessThan(8 * MIB);
    }

    @Test
    void closingASessionCopiesADeepPathOnce() throws IOException {
        String deep = "/a".repeat(500);
        client.succeed(multi(500, n -> create("/a".repeat(n + 1), null, OPEN, 0)));
        client.succeed(multi(300, n -> create(deep + "/" + n, null, OPEN, 0)));
        client.succeed(multi(300, n -> create(deep + "/" + n + "/e", null, OPEN, 1)));

        long allocated = cost(Call.of(OpCode.closeSession));

        assertThat(tree().size()).isEqualTo(Tree.INITIAL.size() + 800);
        assertThat(allocated).isLessThan(8 * MIB);
        StateChecks.checkSnapshot(server.machine.state());
    }

    @Test
    void recursiveWatchMayBeAtMost256LevelsDeep() {
        client.succeed(Call.of(OpCode.addWatch, new AddWatchRequest("/a".repeat(256), 1)));
        client.frames.clear();
        client.succeed(multi(258, n -> create("/a".repeat(n + 1), null, OPEN, 0)));
        assertThat(client.frames).hasSize(3 + 1);

        client.call(Call.of(OpCode.addWatch, new AddWatchRequest("/a".repeat(257), 1)));

        assertThat(client.closed).isTrue();
    }

    @Test
    void multiReadOfALargeNodeStopsAtTheLimitOfAReply() {
        client.succeed(create("/a", new byte[1_000_000], OPEN, 0));

        long allocated = cost(Call.multi(
                OpCode.multiRead, list(20_000, _ -> Call.of(OpCode.getData, new GetDataRequest("/a", false)))));

        assertThat(client.frames.get(client.frames.size() - 1).getInt(12))
                .isEqualTo(ErrorCode.MARSHALLING_ERROR.code());
        assertThat(allocated).isLessThan(128 * MIB);
    }

    private void logInOften() {
        IntStream.range(0, 127).forEach(n -> client.succeed(Call.auth("digest", n + ":secret")));
    }

    private long cost(Call call) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        client.call(call);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private Tree tree() {
        return server.machine.state().tree();
    }

    private static ACL auth(int permissions) {
        return new ACL(permissions, new Id("auth", ""));
    }

    private static Call multi(int parts, IntFunction<Call> part) {
        return Call.multi(OpCode.multi, list(parts, part));
    }

    private static <T> List<T> list(int size, IntFunction<T> element) {
        return IntStream.range(0, size).mapToObj(element).toList();
    }
}
