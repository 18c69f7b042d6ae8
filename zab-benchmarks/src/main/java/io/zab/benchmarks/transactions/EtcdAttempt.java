package io.zab.benchmarks.transactions;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.transactions.workloads.Reads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;

/**
 * One run of a transaction on etcd. Each round of reads is one request, and so is the commit. The first round with data that can
 * change fixes the revision of the later ones. Only a read-only transaction needs that round to be linearizable, because a
 * commit compares the revisions. All other reads stay at the caller's member.
 */
final class EtcdAttempt implements Reads {
    private enum Kind {
        CONSTANT,
        UNGUARDED,
        GUARDED
    }

    private record Request(Part part, ByteSequence key, GetOption.Builder options, Kind kind) {}

    /** A table's entries as they were fetched, and as the transaction sees and changes them. */
    private record Part(EtcdTable table, Map<Object, Object> fetched, Map<Object, Object> current) {}

    private final KV member;
    private final boolean readOnly;
    private final ByteSequence unusedKey;
    private final Map<Map<?, ?>, Part> parts = new IdentityHashMap<>();
    private final List<Request> requests = new ArrayList<>();
    private final List<Cmp> guards = new ArrayList<>();

    /** 0 reads the latest. */
    private long revision;

    EtcdAttempt(KV member, List<EtcdTable> tables, Record state, boolean readOnly) {
        this.member = member;
        this.readOnly = readOnly;
        unusedKey = tables.getFirst().start();
        for (EtcdTable table : tables) {
            Map<Object, Object> map = table.table().in(state);
            parts.put(map, new Part(table, new HashMap<>(), map));
        }
    }

    @Override
    public <K> void guarded(Map<K, ?> map, K key) {
        requestKey(map, key, Kind.GUARDED);
    }

    @Override
    public <K> void constant(Map<K, ?> map, K key) {
        requestKey(map, key, Kind.CONSTANT);
    }

    @Override
    public <K> void constant(NavigableMap<K, ?> map, K from, K to) {
        requestRange(map, from, to, GetOption.builder(), Kind.CONSTANT);
    }

    @Override
    public <K> void guardAbsent(Map<K, ?> map, K key) {
        guard(partOf(map).table.key(key), 0);
    }

    @Override
    public <K> void range(NavigableMap<K, ?> map, K from, K to) {
        requestRange(map, from, to, GetOption.builder(), Kind.UNGUARDED);
    }

    @Override
    public <K> void first(NavigableMap<K, ?> map, K from, K to) {
        requestRange(map, from, to, oneEntry(partOf(map).table.descending()), Kind.UNGUARDED);
    }

    @Override
    public <K> void last(NavigableMap<K, ?> map, K from, K to) {
        requestRange(map, from, to, oneEntry(!partOf(map).table.descending()), Kind.UNGUARDED);
    }

    private static GetOption.Builder oneEntry(boolean highest) {
        return GetOption.builder()
                .withLimit(1)
                .withSortOrder(highest ? GetOption.SortOrder.DESCEND : GetOption.SortOrder.NONE);
    }

    private Part partOf(Map<?, ?> map) {
        return Objects.requireNonNull(parts.get(map));
    }

    private void requestKey(Map<?, ?> map, Object key, Kind kind) {
        Part part = partOf(map);
        requests.add(new Request(part, part.table.key(key), GetOption.builder(), kind));
    }

    private void requestRange(Map<?, ?> map, Object from, Object to, GetOption.Builder options, Kind kind) {
        Part part = partOf(map);
        boolean descending = part.table.descending();
        options.withRange(EtcdTable.after(part.table.key(descending ? from : to)));
        requests.add(new Request(part, part.table.key(descending ? to : from), options, kind));
    }

    /** The revision of an absent key is 0. */
    private void guard(ByteSequence key, long modified) {
        guards.add(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(modified)));
    }

    @Override
    public void send() throws Exception {
        if (requests.isEmpty()) {
            return;
        }
        boolean fixesRevision = revision == 0 && requests.stream().anyMatch(request -> request.kind != Kind.CONSTANT);
        Op[] gets = requests.stream()
                .map(request -> Op.get(
                        request.key,
                        request.options
                                .withRevision(revision)
                                .withSerializable(!(readOnly && fixesRevision))
                                .build()))
                .toArray(Op[]::new);
        TxnResponse response = Waits.get(member.txn().Then(gets).commit());
        if (fixesRevision) {
            revision = response.getHeader().getRevision();
        }
        for (int i = 0; i < gets.length; i++) {
            Request request = requests.get(i);
            List<KeyValue> found = response.getGetResponses().get(i).getKvs();
            if (request.kind == Kind.GUARDED && !readOnly) {
                guard(request.key, found.isEmpty() ? 0 : found.getFirst().getModRevision());
            }
            for (KeyValue stored : found) {
                Map.Entry<Object, Object> entry = request.part.table.decode(stored);
                request.part.fetched.put(entry.getKey(), entry.getValue());
                request.part.current.put(entry.getKey(), entry.getValue());
            }
        }
        requests.clear();
    }

    /** Writes what the transaction has changed, and returns false if a guarded entry has changed meanwhile. */
    boolean commit() throws Exception {
        List<Op> writes = new ArrayList<>();
        for (Part part : parts.values()) {
            part.current.forEach((key, value) -> {
                if (!value.equals(part.fetched.remove(key))) {
                    writes.add(part.table.put(key, value));
                }
            });
            part.fetched.keySet().forEach(key -> writes.add(Op.delete(part.table.key(key), DeleteOption.DEFAULT)));
        }
        if (writes.isEmpty()) {
            // etcd would check the guards of an empty transaction only locally.
            writes.add(Op.get(unusedKey, GetOption.DEFAULT));
        }
        return Waits.get(member.txn()
                        .If(guards.toArray(Cmp[]::new))
                        .Then(writes.toArray(Op[]::new))
                        .commit())
                .isSucceeded();
    }
}
