package io.zab.benchmarks.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.LockService;
import io.zab.benchmarks.load.Waits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One jetcd client for each member. The locks are those of etcd's lock service. */
final class EtcdClients implements LockService, AutoCloseable {
    /** Outlasts every measurement, so no lease needs renewing. */
    private static final long LEASE_SECONDS = Duration.ofHours(3).toSeconds();

    private final List<Client> clients;

    EtcdClients(List<Integer> ports) {
        clients = ports.stream()
                .map(port -> Client.builder().endpoints(EtcdServers.url(port)).build())
                .toList();
    }

    /** Each handle has its own lease, because etcd treats the callers with one lease as one holder. */
    @Override
    public Cluster.Mutex mutex(int node, String name) {
        Client client = clients.get(node);
        ByteSequence lock = ByteSequence.from(name, StandardCharsets.UTF_8);
        long lease = client.getLeaseClient()
                .grant(LEASE_SECONDS)
                .orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join()
                .getID();
        return new Cluster.Mutex() {
            private @Nullable ByteSequence key;

            @Override
            public void lock() throws Exception {
                key = Waits.get(client.getLockClient().lock(lock, lease)).getKey();
            }

            @Override
            public void unlock() throws Exception {
                Waits.get(client.getLockClient().unlock(Objects.requireNonNull(key)));
            }
        };
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
    }
}
