package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.examples.counter.Counter;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in docs/reference/transport.md. */
@Timeout(120)
class TransportPageTest {
    /** Counts the messages that a node sends through another transport. */
    record CountingTransport(Transport inner, LongAdder sent) implements Transport {
        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
            return open(hello, addresses, listener, 1);
        }

        @Override
        public Endpoint open(
                Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener, int level) {
            return new CountingEndpoint(inner.open(hello, addresses, listener, level), sent);
        }

        @Override
        public int levelMax() {
            return inner.levelMax();
        }

        @Override
        public Duration reconnectTime() {
            return inner.reconnectTime();
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    record CountingEndpoint(Endpoint inner, LongAdder sent) implements Endpoint {
        @Override
        public void send(PeerId to, long link, Message message) {
            sent.increment();
            inner.send(to, link, message);
        }

        @Override
        public boolean sendNote(PeerId to, long link, byte[] note) {
            return inner.sendNote(to, link, note);
        }

        @Override
        public boolean carriesTimedPings() {
            return inner.carriesTimedPings();
        }

        @Override
        public boolean runOnSender(Runnable task) {
            return inner.runOnSender(task);
        }

        @Override
        public void disconnect(PeerId peer, long link, String reason) {
            inner.disconnect(peer, link, reason);
        }

        @Override
        public @Nullable PeerAddress learnedAddress(PeerId peer) {
            return inner.learnedAddress(peer);
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    @Test
    void countsTheMessagesOfARunningCluster() throws Exception {
        LongAdder sent = new LongAdder();
        try (Transport transport = new CountingTransport(new InMemoryNetwork().transport(), sent);
                ZabNode one = start(1, transport);
                ZabNode two = start(2, transport)) {
            one.propose(new byte[Long.BYTES], Duration.ofSeconds(60)).get();
            long before = sent.sum();

            two.propose(new byte[Long.BYTES], Duration.ofSeconds(60)).get();

            assertThat(sent.sum()).isGreaterThan(before);
        }
    }

    @Test
    void wrappersOverrideEveryDefaultMethod() {
        assertThat(CountingTransport.class.getMethods()).noneMatch(Method::isDefault);
        assertThat(CountingEndpoint.class.getMethods()).noneMatch(Method::isDefault);
    }

    private static ZabNode start(int id, Transport transport) {
        return ZabNode.builder()
                .id(id)
                .peers("1=one:7400,2=two:7400")
                .storage(Storage.inMemory())
                .transport(transport)
                .stateMachine(new Counter())
                .start();
    }
}
