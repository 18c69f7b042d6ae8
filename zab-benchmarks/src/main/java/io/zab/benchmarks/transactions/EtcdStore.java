package io.zab.benchmarks.transactions;

import io.etcd.jetcd.KV;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.peers.EtcdServers;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.transactions.workloads.KeyValueLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Three members of etcd, and a client of each. */
final class EtcdStore implements Store {
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    private final Amounts amounts;
    private final Daemons daemons;
    private final List<io.etcd.jetcd.Client> clients = new ArrayList<>();
    private final String title;
    private int prefixes;

    /** @param prefix the folder of the program with a final slash, or nothing to search the PATH */
    EtcdStore(String prefix, Amounts amounts, Path directory) throws Exception {
        this.amounts = amounts;
        daemons = new Daemons(directory);
        try {
            // A delivery has more than the default of 128 operations. Go collects garbage less often, as the JVMs'
            // heaps allow.
            List<Integer> ports = EtcdServers.start(
                    daemons,
                    Map.of("GOGC", "400"),
                    List.of(
                            prefix + EtcdServers.PROGRAM,
                            "--max-txn-ops=10000",
                            "--quota-backend-bytes=" + (8L << 30),
                            "--log-level=error"));
            for (int port : ports) {
                clients.add(io.etcd.jetcd.Client.builder()
                        .endpoints(EtcdServers.url(port))
                        .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                        .build());
            }
            title = "etcd "
                    + Waits.get(clients.getFirst()
                                    .getMaintenanceClient()
                                    .statusMember(EtcdServers.url(ports.getFirst())))
                            .getVersion();
        } catch (Exception | Error e) {
            close();
            throw e;
        }
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public Session open(Row row) throws Exception {
        return open(row.portableWorkload(amounts.scale()).keyValueLayout());
    }

    private <S extends Record, T> Session open(KeyValueLayout<S, T> layout) throws Exception {
        return new Callers<>(layout.workload(), client(layout)).asSession(amounts.callersPerNode());
    }

    <S extends Record, T> Client<S, T> client(KeyValueLayout<S, T> layout) throws Exception {
        List<EtcdTable> tables = new ArrayList<>();
        for (Table table : Table.of(layout.workload().stateType())) {
            tables.add(new EtcdTable(table, prefixes++, layout.descending().contains(table.name())));
        }
        List<KV> members =
                clients.stream().map(io.etcd.jetcd.Client::getKVClient).toList();
        return new EtcdClient<>(members, tables, layout);
    }

    @Override
    public void close() throws IOException {
        try (daemons) {
            clients.forEach(io.etcd.jetcd.Client::close);
        }
    }
}
