package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.io.DataInputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real follower, whose writes never reach the leader, reports when they may soon fail (rule L14). */
@Tag("integration")
@Timeout(60)
class PressingReportTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final BlockingQueue<Message.HeartbeatAck> replies = new LinkedBlockingQueue<>();
    private volatile boolean dropsWrites;

    @AfterEach
    void stop() {
        nodes.forEach(ZabNode::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsOnceMoreThanHalfOfThePermitsAreTaken(boolean rejectEarly) throws Exception {
        ZabNode follower = startFollower(builder -> builder.rejectEarly(rejectEarly));
        propose(follower, 4, LONG);
        assertNextRepliesAreNotPressing();

        propose(follower, 1, LONG);

        awaitReply(/* pressing= */ true);
    }

    @Test
    void fullNodeWhoseCallersWaitForRoomReportsNothing() throws Exception {
        propose(startFollower(builder -> builder.waitForRoom(true)), 8, LONG);

        assertNextRepliesAreNotPressing();
    }

    @Test
    void reportsALateWriteUntilItExpiresEvenIfCallersWaitForRoom() throws Exception {
        ZabNode follower = startFollower(builder -> builder.waitForRoom(true));
        propose(follower, 1, Duration.ofSeconds(Long.MAX_VALUE));
        assertNextRepliesAreNotPressing();

        propose(follower, 1, Duration.ofSeconds(6));

        awaitReply(/* pressing= */ true);
        awaitReply(/* pressing= */ false);
    }

    private static void propose(ZabNode node, int count, Duration timeout) {
        for (int i = 0; i < count; i++) {
            var _ = node.propose(new byte[1], timeout);
        }
    }

    private void assertNextRepliesAreNotPressing() throws InterruptedException {
        replies.clear();
        for (int i = 0; i < 4; i++) {
            assertThat(replies.take().pressing()).isFalse();
        }
    }

    private void awaitReply(boolean pressing) throws InterruptedException {
        Message.HeartbeatAck reply;
        do {
            reply = replies.take();
        } while (reply.pressing() != pressing);
    }

    private ZabNode startFollower(Consumer<ZabNodeBuilder> setup) {
        for (int id = 1; id <= 2; id++) {
            ZabNodeBuilder builder = ZabNode.builder()
                    .id(id)
                    .peers("1=one:1,2=two:1")
                    .storage(Storage.inMemory())
                    .transport(watched(network.transport(id)))
                    .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofMinutes(1), Duration.ofMinutes(1)))
                    .outstandingMax(8, 2 << 20)
                    .stateMachine(new Discarding());
            setup.accept(builder);
            nodes.add(builder.start());
        }
        nodes.forEach(node -> node.propose(new byte[0], LONG).join());
        dropsWrites = true;
        return nodes.get(nodes.get(0).status().role() == Role.LEADING ? 1 : 0);
    }

    private Transport watched(Transport transport) {
        return proxy(Transport.class, (_, method, arguments) -> {
            Object result = method.invoke(transport, arguments);
            return result instanceof Endpoint endpoint ? watched(endpoint) : result;
        });
    }

    private Endpoint watched(Endpoint endpoint) {
        return proxy(Endpoint.class, (_, method, arguments) -> {
            Object message = method.getName().equals("send") ? arguments[2] : null;
            if (message instanceof Message.HeartbeatAck reply) {
                replies.add(reply);
            }
            return dropsWrites && message instanceof Message.Forward ? null : method.invoke(endpoint, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static final class Discarding implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }
}
