package io.zab.server.threads;

import io.zab.embedded.Zab;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Two services without a node, and the loopback ports at which the voters serve them. */
final class Services implements AutoCloseable {
    private static final int FIRST_ID = 20;
    private static final int PORTS = 5;
    private static final ClientPort.Tokens TOKENS = _ -> new Rights("any", List.of(Rights.ANY), List.of(), 100);

    private record Running(Zab zab, Workload.Client client) {}

    private final Workload workload;
    private final List<Integer> numbers = FreePorts.ports(PORTS);
    private final Map<Integer, ClientPort> ports = new HashMap<>();
    private final Map<Integer, Running> running = new TreeMap<>();

    Services(Workload workload) {
        this.workload = workload;
    }

    void openPort(int id, ManagedNode node) {
        if (id <= PORTS) {
            try {
                var address = new InetSocketAddress("127.0.0.1", numbers.get(id - 1));
                ports.put(id, new ClientPort(node.node(), node.coordination(), address, null, () -> TOKENS));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void closePort(int id) {
        Optional.ofNullable(ports.remove(id)).ifPresent(ClientPort::close);
    }

    /** Starts a replica of one of the services, and then stops its predecessor. */
    void deploy(int choice) {
        int id = FIRST_ID + choice % 2;
        Properties settings = new Properties();
        settings.setProperty(
                "zab.servers", numbers.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        settings.setProperty("zab.token", "0123456789abcdef");
        settings.setProperty("zab.tls.enabled", "false");
        settings.setProperty("zab.recipes.lease", "6s");
        settings.setProperty("zab.propose-timeout", "5s");
        settings.setProperty("zab.shutdown-hook", "off");
        Zab zab = Zab.start(settings);
        Running earlier = running.put(id, new Running(zab, workload.join(id, zab.coordination(), null)));
        if (earlier != null) {
            earlier.zab.close();
        }
    }

    List<Workload.Client> clients() {
        return running.values().stream().map(Running::client).toList();
    }

    /** A client is ready for 6 s after its last contact. That is its lease here, so one that is not ready holds nothing. */
    boolean holdNothing() {
        return running.values().stream()
                .noneMatch(each -> each.zab.health().ready().ok());
    }

    boolean haveNoticedRestore() {
        return running.values().stream()
                .map(each -> each.zab.health().live())
                .allMatch(live -> !live.ok() && live.reason().contains("another cluster"));
    }

    void restart() {
        List.copyOf(running.keySet()).forEach(id -> deploy(id - FIRST_ID));
    }

    @Override
    public void close() {
        running.values().forEach(each -> each.zab.close());
        ports.values().forEach(ClientPort::close);
    }

    @Override
    public String toString() {
        return running.values().stream()
                .map(each -> "\n  client " + each.client.id() + ", ready: "
                        + each.zab.health().ready())
                .collect(Collectors.joining());
    }
}
