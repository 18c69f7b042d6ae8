package io.zab.benchmarks.transactions;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.transactions.workloads.KeyValueLayout;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Gatherers;

/** Runs a workload on etcd. The callers use the members in turn, and repeat a transaction at once after a conflict. */
final class EtcdClient<S extends Record, T> implements Client<S, T> {
    private static final int FILL_ENTRIES = 1_000;
    private static final int PAGE_ENTRIES = 25_000;

    private final List<KV> members;
    private final List<EtcdTable> tables;
    private final KeyValueLayout<S, T> layout;
    private final LongAdder runs = new LongAdder();

    EtcdClient(List<KV> members, List<EtcdTable> tables, KeyValueLayout<S, T> layout) throws Exception {
        this.members = members;
        this.tables = tables;
        this.layout = layout;
        S initial = layout.workload().initial();
        for (EtcdTable table : tables) {
            for (List<Op> puts : table.table().in(initial).entrySet().stream()
                    .map(entry -> table.put(entry.getKey(), entry.getValue()))
                    .gather(Gatherers.windowFixed(FILL_ENTRIES))
                    .toList()) {
                Waits.get(members.getFirst().txn().Then(puts.toArray(Op[]::new)).commit());
            }
        }
        // After a linearizable read, a member's local reads find all initial data.
        for (KV member : members) {
            Waits.get(member.get(tables.getFirst().start()));
        }
    }

    @Override
    public long execute(int caller, T transaction) throws Exception {
        boolean readOnly = layout.workload().isReadOnly(transaction);
        while (true) {
            runs.increment();
            S fetched = layout.workload().empty();
            EtcdAttempt attempt = new EtcdAttempt(members.get(caller % members.size()), tables, fetched, readOnly);
            layout.fetch().request(fetched, transaction, attempt);
            attempt.send();
            long result = layout.workload().apply(fetched, transaction);
            if (readOnly || attempt.commit()) {
                return result;
            }
        }
    }

    @Override
    public long runs() {
        return runs.sum();
    }

    @Override
    public S state() throws Exception {
        S state = layout.workload().empty();
        for (EtcdTable table : tables) {
            GetOption rest = GetOption.builder()
                    .withRange(table.end())
                    .withLimit(PAGE_ENTRIES)
                    .build();
            ByteSequence from = table.start();
            GetResponse page;
            do {
                page = Waits.get(members.getFirst().get(from, rest));
                for (KeyValue stored : page.getKvs()) {
                    Map.Entry<Object, Object> entry = table.decode(stored);
                    table.table().in(state).put(entry.getKey(), entry.getValue());
                    from = EtcdTable.after(stored.getKey());
                }
            } while (page.isMore());
        }
        return state;
    }

    /** The keys stay, because etcd would keep their history anyway. */
    @Override
    public void close() {}
}
