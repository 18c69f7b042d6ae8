package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.message.Message;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.transport.Endpoint;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.io.DataInputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the import of docs/operate/scale-out.md on its three nodes. The timeouts are tripled, so a lease lasts 9 s. Without the
 * leader's wait, the slow node would fall 12 s behind.
 */
@Tag("long")
@Timeout(180)
class ImportPageTest {
    private static final int RECORD_BYTES = 16 << 10;
    private static final int RECORDS = 1_500;
    private static final int SLOW_BYTES_PER_SECOND = 1_000_000;

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, CompletableFuture<Void>> lastSent = new ConcurrentHashMap<>();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<Mount<byte[], ?, ?>> mounts = new ArrayList<>();
    private volatile int slowNode;

    private static void runImport(Mount<byte[], ?, ?> mount, List<byte[]> records) {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (byte[] record : records) {
            if (inFlight.size() == 32) { // 32 records of 16 KiB
                inFlight.remove().join();
            }
            inFlight.add(mount.propose(record));
        }
        inFlight.forEach(CompletableFuture::join);
    }

    @AfterEach
    void stop() {
        nodes.forEach(ZabNode::close);
    }

    @Test
    void importBesideASlowNodeCostsNoLocks() throws Exception {
        List<Coordination> recipes = List.of(start(1), start(2), start(3));
        List<Hold> holds = new ArrayList<>();
        for (Coordination each : recipes) {
            holds.add(each.lock("lock" + holds.size()).acquireBlocking());
        }
        ZabNode leader = nodes.stream()
                .filter(node -> node.status().role() == Role.LEADING)
                .findFirst()
                .orElseThrow();
        slowNode = (nodes.indexOf(leader) + 1) % 3 + 1;

        runImport(mounts.get(nodes.indexOf(leader)), Collections.nCopies(RECORDS, new byte[RECORD_BYTES]));

        mounts.forEach(
                mount -> mount.propose(new byte[0], Duration.ofMinutes(1)).join());
        assertThat(holds).allMatch(hold -> !hold.lost().isDone());
    }

    private Coordination start(int id) {
        Coordination recipes = Coordination.create();
        var mount = Mount.of(1, "records", 1, Codec.bytes(), new Discarding());
        mounts.add(mount);
        nodes.add(ZabNode.builder()
                .id(id)
                .peers("1=one:7400,2=two:7400,3=three:7400")
                .storage(Storage.inMemory())
                .transport(narrowed(network.transport(id)))
                .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofMillis(3_000), Duration.ofMillis(2_700)))
                .mount(mount)
                .mount(recipes.mount())
                .start());
        return recipes;
    }

    private Transport narrowed(Transport transport) {
        return proxy(Transport.class, (_, method, arguments) -> {
            Object result = method.invoke(transport, arguments);
            return result instanceof Endpoint endpoint ? narrowed(endpoint) : result;
        });
    }

    /** Delivers the log at each receiver's rate. Urgent messages overtake it, as they do over TCP. */
    private Endpoint narrowed(Endpoint endpoint) {
        return proxy(Endpoint.class, (_, method, arguments) -> {
            if (!method.getName().equals("send") || arguments[2] instanceof Message.Urgent) {
                return method.invoke(endpoint, arguments);
            }
            int to = ((PeerId) arguments[0]).value();
            long bytes = arguments[2] instanceof Message.Records records && records.batch() != null
                    ? records.batch().lengthBytes()
                    : 0;
            long micros = bytes * 1_000_000 / (to == slowNode ? SLOW_BYTES_PER_SECOND : 2 * SLOW_BYTES_PER_SECOND);
            Executor afterTransfer = CompletableFuture.delayedExecutor(micros, TimeUnit.MICROSECONDS, Runnable::run);
            Runnable send = () -> endpoint.send(PeerId.of(to), (Long) arguments[1], (Message) arguments[2]);
            var _ = lastSent.compute(
                    to,
                    (_, last) -> last == null
                            ? CompletableFuture.runAsync(send, afterTransfer)
                            : last.thenRunAsync(send, afterTransfer));
            return null;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static final class Discarding implements TypedStateMachine<byte[], Boolean> {
        @Override
        public Boolean apply(byte[] record, Transaction transaction) {
            return true;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }
}
