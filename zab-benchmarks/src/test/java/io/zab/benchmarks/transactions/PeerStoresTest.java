package io.zab.benchmarks.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.transactions.workloads.KeyValueLayout;
import io.zab.benchmarks.transactions.workloads.PortableWorkload;
import io.zab.benchmarks.transactions.workloads.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each test needs its peer's programs on the PATH. */
@Tag("long")
@Timeout(600)
class PeerStoresTest {
    private static final Amounts AMOUNTS = new Amounts(1, 2);
    private static final int SERIAL_TRANSACTIONS = 400;

    private final List<ProcessHandle> childrenBefore =
            ProcessHandle.current().children().toList();

    @AfterEach
    void leavesNoProcess() {
        assertThat(ProcessHandle.current().children().toList()).isSubsetOf(childrenBefore);
    }

    @Test
    void postgresqlComputesWhatTheRecordsMethodsDo(@TempDir Path directory) throws Exception {
        assumeTrue(Daemons.isInstalled("postgres") && Daemons.isInstalled("initdb") && Daemons.isInstalled("pg_ctl"));
        try (PostgresStore store = new PostgresStore("", AMOUNTS, directory)) {
            for (Row row : Row.PORTABLE) {
                compare(store, row.portableWorkload(1));
            }
        }
    }

    @Test
    void etcdComputesWhatTheRecordsMethodsDo(@TempDir Path directory) throws Exception {
        assumeTrue(Daemons.isInstalled("etcd"));
        try (EtcdStore store = new EtcdStore("", AMOUNTS, directory)) {
            for (Row row : Row.PORTABLE) {
                compare(store, row.portableWorkload(1).keyValueLayout());
            }
        }
    }

    private static <S extends Record, T> void compare(PostgresStore store, PortableWorkload<S, T> workload)
            throws Exception {
        compare(workload, store.client(workload));
    }

    private static <S extends Record, T> void compare(EtcdStore store, KeyValueLayout<S, T> layout) throws Exception {
        compare(layout.workload(), store.client(layout));
    }

    private static <S extends Record, T> void compare(Workload<S, T> workload, Client<S, T> client) throws Exception {
        S expected = workload.initial();
        Random random = new Random(7);
        for (int i = 0; i < SERIAL_TRANSACTIONS; i++) {
            T transaction = workload.next(random, i % 3);
            assertThat(client.execute(i % 3, transaction))
                    .as("the result of %s", transaction)
                    .isEqualTo(workload.apply(expected, transaction));
        }
        S found = client.state();
        for (Table table : Table.of(workload.stateType())) {
            Map<Object, Object> entries = table.in(found);
            assertThat(entries.size())
                    .as("the size of %s", table.name())
                    .isEqualTo(table.in(expected).size());
            table.in(expected)
                    .forEach((key, value) -> assertThat(entries.get(key)).isEqualTo(value));
        }
        client.close();
    }
}
