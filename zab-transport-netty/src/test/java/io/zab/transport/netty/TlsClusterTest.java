package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs three nodes over TLS under load, while their keys are rotated or their ports are flooded. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsClusterTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<Numbers> states = new ArrayList<>();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Thread writer = new Thread(this::write, "writer");

    /** The set of numbers that were written. */
    private static final class Numbers implements StateMachine {
        final Set<Integer> applied = ConcurrentHashMap.newKeySet();

        @Override
        public byte[] apply(Transaction transaction) {
            applied.add(transaction.payload().getInt(transaction.payload().position()));
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            List<Integer> copy = List.copyOf(applied);
            return out -> {
                out.writeInt(copy.size());
                for (int number : copy) {
                    out.writeInt(number);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            applied.clear();
            for (int left = in.readInt(); left > 0; left--) {
                applied.add(in.readInt());
            }
        }
    }

    private void start(IntFunction<Tls> keys) {
        for (int id : IDS) {
            transports.add(TlsPeers.builder(keys.apply(id)).build());
            states.add(new Numbers());
            nodes.add(ZabNode.builder()
                    .cluster("test")
                    .id(id)
                    .peers(peers.addresses.values())
                    .storage(Storage.inMemory())
                    .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofSeconds(10)))
                    .transport(transports.get(id - 1))
                    .stateMachine(states.get(id - 1))
                    .start());
        }
        writer.start();
        awaitProgress();
    }

    private void write() {
        for (int number = 0; !stopped.get(); number++) {
            try {
                byte[] payload =
                        ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
                nodes.get(number % 3).propose(payload, DEADLINE).join();
                acknowledged.add(number);
            } catch (CompletionException _) {
                // A write that a change of leader interrupts has an unknown outcome.
            }
        }
    }

    private void awaitProgress() {
        int target = acknowledged.size() + 30;
        TlsPeers.await("more writes", () -> acknowledged.size() >= target);
    }

    private void stopWriter() throws InterruptedException {
        stopped.set(true);
        writer.join(2 * DEADLINE.toMillis());
    }

    @AfterEach
    void close() throws InterruptedException {
        stopWriter();
        nodes.forEach(ZabNode::close);
        transports.forEach(NettyTransport::close);
    }

    private void assertNoWriteWasLost() throws InterruptedException {
        awaitProgress();
        stopWriter();
        for (int id : IDS) {
            nodes.get(id - 1).readBarrier(DEADLINE).join();
            assertThat(states.get(id - 1).applied.containsAll(acknowledged)).isTrue();
        }
    }

    /** Changes each node's files in turn, and waits until the node has loaded them and writes succeed. */
    private void onEveryNode(IntFunction<Tls> change) {
        for (int id : IDS) {
            String reloaded = "Peer " + id + ": reloaded";
            int before = peers.logged(reloaded).size();
            var _ = change.apply(id);
            TlsPeers.await("a reload", () -> peers.logged(reloaded).size() > before);
            awaitProgress();
        }
    }

    private Tls pem(int id, TestKey key, TestAuthority... trusted) {
        return key.writePem(directory.resolve("" + id), trusted);
    }

    private Tls shared(int id, String text) {
        return Tls.sharedKey(TestKey.write(directory.resolve(id + ".key"), text));
    }

    @Test
    void rotatingTheAuthorityLosesNoWrite() throws InterruptedException {
        TestAuthority old = new TestAuthority("old");
        TestAuthority next = new TestAuthority("new");
        List<TestKey> oldKeys = IDS.stream().map(old::peer).toList();
        List<TestKey> newKeys = IDS.stream().map(next::peer).toList();
        start(id -> pem(id, oldKeys.get(id - 1), old));

        onEveryNode(id -> pem(id, oldKeys.get(id - 1), old, next));
        onEveryNode(id -> pem(id, newKeys.get(id - 1), old, next));
        assertThat(peers.logged("no longer trusted")).isEmpty();
        onEveryNode(id -> pem(id, newKeys.get(id - 1), next));

        peers.awaitLogged("no longer trusted");
        assertNoWriteWasLost();
    }

    @Test
    void rotatingTheSharedKeyLosesNoWrite() throws InterruptedException {
        TestKey old = TestAuthority.selfSigned();
        TestKey next = TestAuthority.selfSigned();
        start(id -> shared(id, old.keyPem() + old.chainPem()));

        onEveryNode(id -> shared(id, old.keyPem() + old.chainPem() + next.chainPem()));
        onEveryNode(id -> shared(id, next.keyPem() + old.chainPem() + next.chainPem()));
        assertThat(peers.logged("no longer trusted")).isEmpty();
        onEveryNode(id -> shared(id, next.keyPem() + next.chainPem()));

        peers.awaitLogged("no longer trusted");
        assertNoWriteWasLost();
    }

    @Test
    void floodOfHandshakesCausesNoElectionAndLeavesHeapAndLogFlat() throws Exception {
        TestKey key = TestAuthority.selfSigned();
        start(id -> shared(id, key.keyPem() + key.chainPem()));
        stopWriter();
        TlsPeers.await("all links", () -> peers.logged(" is up").size() >= 6);
        NodeStatus before = nodes.get(0).status();
        PeerAddress leader = peers.addresses.get(before.leader());
        flood(leader, 500);
        long heap = usedHeap();

        flood(leader, 10_000);

        // A leak of one handshake's state, which is tens of kilobytes, would add hundreds of megabytes.
        assertThat(usedHeap() - heap).isLessThan(16 << 20);
        nodes.get(0).propose(new byte[Integer.BYTES], DEADLINE).join();
        assertThat(nodes.get(0).status().epoch()).isEqualTo(before.epoch());
        assertThat(peers.logged(" is down")).isEmpty();
        assertThat(peers.logged("an unidentified client")).hasSizeBetween(1, 10);
    }

    /** Opens connections that stall at once, stall after a valid first message, or send too much. */
    private static void flood(PeerAddress to, int connections) throws Exception {
        SSLEngine client = TestKey.context(new KeyManager[0]).createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(32 << 10);
        client.wrap(ByteBuffer.allocate(0), hello);
        byte[] valid = Arrays.copyOf(hello.array(), hello.position());
        List<byte[]> openings = List.of(new byte[0], Arrays.copyOf(valid, 20), valid, Arrays.copyOf(valid, 70 << 10));
        ArrayDeque<Socket> open = new ArrayDeque<>();
        try {
            for (int i = 0; i < connections; i++) {
                Socket socket = RawPeer.connect(to, 4 << 10);
                open.add(socket);
                socket.setSoLinger(true, 0);
                try {
                    socket.getOutputStream().write(openings.get(i % openings.size()));
                } catch (SocketException _) {
                    socket.close();
                }
                if (open.size() > 100) {
                    open.remove().close();
                }
            }
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
