package io.zab.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequest;
import io.zab.http.internal.http.HttpServer;
import io.zab.server.kv.FakeNode;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Holds the client's threads for a moment before some socket reads, as a busy machine does now and then. The JDK's HTTP
 * client then drops responses on reused connections. A debugger injects the delay, so the client runs in another JVM.
 */
@Tag("long")
@Timeout(300)
class ConnectionReuseTest {
    private static final int WRITERS = 6;
    private static final int WRITES = 1_500;
    private static final int DELAY_ONE_IN = 5;
    private static final long SEED = 1;
    private static final Duration DELAY = Duration.ofMillis(15);

    @Test
    void everyWriteIsAnsweredAndSentOnceIfTheClientsReadsAreDelayed() throws Exception {
        KvStore store = new KvStore();
        FakeNode node = new FakeNode(store);
        try (HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.serve(StoreRoutes.of(node, store));
            VirtualMachine writer = launchWriter(server.address().getPort());
            try {
                int delayed = delayReadsUntilExit(writer);

                assertThat(writer.process().errorReader().lines().filter(line -> line.contains("Exception")))
                        .isEmpty();
                assertThat(writer.process().waitFor()).isZero();
                assertThat(node.proposals()).isEqualTo(WRITES);
                assertThat(delayed).isPositive();
            } finally {
                writer.process().destroyForcibly();
            }
        }
    }

    private static VirtualMachine launchWriter(int port) throws Exception {
        LaunchingConnector connector = Bootstrap.virtualMachineManager().defaultConnector();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments.get("options").setValue("-Xmx64m -cp \"" + System.getProperty("java.class.path") + "\"");
        arguments.get("main").setValue(Writes.class.getName() + " " + port);
        return connector.launch(arguments);
    }

    /** Returns the number of delayed reads. */
    private static int delayReadsUntilExit(VirtualMachine vm) throws InterruptedException {
        ClassPrepareRequest loading = vm.eventRequestManager().createClassPrepareRequest();
        loading.addClassFilter("sun.nio.ch.SocketChannelImpl");
        loading.enable();
        Random random = new Random(SEED);
        int delayed = 0;
        while (true) {
            EventSet events = vm.eventQueue().remove();
            for (Event event : events) {
                if (event instanceof ClassPrepareEvent loaded) {
                    breakAtRead(loaded.referenceType());
                } else if (event instanceof BreakpointEvent && random.nextInt(DELAY_ONE_IN) == 0) {
                    LockSupport.parkNanos(DELAY.toNanos());
                    delayed++;
                } else if (event instanceof VMDisconnectEvent) {
                    return delayed;
                }
            }
            try {
                events.resume();
            } catch (VMDisconnectedException _) {
                return delayed;
            }
        }
    }

    private static void breakAtRead(ReferenceType channel) {
        EventRequest breakpoint = channel.virtualMachine()
                .eventRequestManager()
                .createBreakpointRequest(channel.methodsByName("read", "(Ljava/nio/ByteBuffer;)I")
                        .get(0)
                        .location());
        breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        breakpoint.enable();
    }

    /** The program under the debugger. */
    static final class Writes {
        public static void main(String[] arguments) throws Exception {
            NodeClient client = new NodeClient();
            URI server = URI.create("http://127.0.0.1:" + arguments[0]);
            ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
            try {
                Callable<NodeClient.Answer> write = () -> write(client, server);
                for (Future<NodeClient.Answer> answer : writers.invokeAll(Collections.nCopies(WRITES, write))) {
                    if (answer.get().status() != 200) {
                        throw new IllegalStateException(answer.get().error());
                    }
                }
            } finally {
                writers.shutdown();
            }
        }

        /** Repeats only a write that was not sent, because connecting can time out under the debugger. */
        private static NodeClient.Answer write(NodeClient client, URI server) throws Exception {
            while (true) {
                try {
                    return client.put(server, "key", new byte[] {1}, Duration.ofMinutes(1));
                } catch (NodeClient.NotConnectedException _) {
                    // The test's timeout ends this process.
                }
            }
        }
    }
}
