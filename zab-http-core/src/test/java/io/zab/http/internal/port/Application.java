package io.zab.http.internal.port;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.RawClient.Reply;
import io.zab.testkit.transport.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A service that embeds a node with an operator's port. The node is standalone unless the test sets its peers. */
final class Application implements AutoCloseable {
    static final String SECRET = "kim-the-guest";
    static final String OPERATOR = "Authorization: Bearer operator-0123456789";
    static final String WRITER = "Authorization: Bearer writer-0123456789";
    static final List<String> PROBES = List.of("/health/live", "/health/ready", "/health/safe-to-restart");

    final int port = FreePorts.ports(1).get(0);
    final Properties settings = new Properties();
    final Path directory;

    /** The state machine applies nothing until this is done. */
    volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

    volatile Mount<Long, Long, Total> total;
    volatile Zab zab;

    /** Fails on a negative number, with the application's data in the message. */
    final class Total implements TypedStateMachine<Long, Long> {
        private long sum;

        @Override
        public Long apply(Long added, Transaction transaction) {
            resumed.join();
            if (added < 0) {
                throw new IllegalStateException("cannot seat " + SECRET);
            }
            sum += added;
            return sum;
        }

        @Override
        public Snapshot snapshot() {
            long copy = sum;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            resumed.join();
            sum = in.readLong();
        }
    }

    Application(Path directory) {
        this.directory = directory;
        set("zab.standalone", true).set("zab.data-dir", directory.resolve("data"));
        set("zab.http.address", port).set("zab.shutdown-hook", "off");
    }

    Application set(String key, Object value) {
        settings.put(key, value.toString());
        return this;
    }

    Application withTokens() throws IOException {
        String lines = "operator-0123456789 read,write,admin\nwriter-0123456789 write\n";
        return set("zab.http.tokens", Files.writeString(directory.resolve("tokens"), lines));
    }

    /** Makes the node one of several voters, of which the others never start. */
    Application withVoters(int count) {
        StringBuilder peers = new StringBuilder();
        List<Integer> ports = FreePorts.ports(count);
        for (int id = 1; id <= count; id++) {
            peers.append(id == 1 ? "" : ",").append(id).append("=127.0.0.1:").append(ports.get(id - 1));
        }
        return set("zab.standalone", false)
                .set("zab.id", 1)
                .set("zab.peers", peers)
                .set("zab.tls.enabled", false);
    }

    Application start() {
        return start(_ -> {});
    }

    Application start(Consumer<ZabNodeBuilder> setup) {
        total = Mount.of(1, "total", 1, Codec.longs(), new Total());
        zab = Zab.start(settings, builder -> setup.accept(builder.mount(total)));
        return this;
    }

    /** Stops the node with an exception of its state machine. */
    void crash() throws Exception {
        total.propose(-1L).handle((_, _) -> true).get(60, SECONDS);
        RawClient.await("the node stops", () -> zab.node().status().failure() != null);
    }

    Reply ask(String request, String... headers) {
        try (RawClient client = new RawClient(port)) {
            return client.ask(request, headers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void await(String path, int status) {
        RawClient.await(path + " answers " + status, () -> {
            try {
                return ask("GET " + path).status() == status;
            } catch (UncheckedIOException _) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        resumed.complete(true);
        if (zab != null) {
            zab.close();
        }
    }
}
