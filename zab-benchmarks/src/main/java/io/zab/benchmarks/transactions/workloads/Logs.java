package io.zab.benchmarks.transactions.workloads;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/** Tenants' logs in one map. A transaction reads a tenant's last entries, and appends one with the running total. */
public class Logs extends PortableWorkload<Logs.State, Logs.Append> {
    private static final int INITIAL_ENTRIES = 100;
    private static final int TEXT_LENGTH = 100;

    private static final int APPENDS = 0;
    private static final int POSITIONS = 1;
    private static final int AMOUNTS = 2;

    record Key(int tenant, long position) {}

    record Entry(int amount, long total, String text) {}

    record State(NavigableMap<Key, Entry> entries) {
        NavigableMap<Key, Entry> of(int tenant) {
            return entries.subMap(new Key(tenant, 0), true, new Key(tenant, Long.MAX_VALUE), true);
        }
    }

    record Append(int tenant, int amount, String text) {}

    final int tenants;
    private final int entriesRead;

    /** @param entriesRead how many entries a transaction reads, from the last one down. PostgreSQL and etcd always read one */
    public Logs(int tenants, int entriesRead) {
        super(State.class, Append.class, 3);
        this.tenants = tenants;
        this.entriesRead = entriesRead;
    }

    @Override
    public State empty() {
        return new State(new TreeMap<>(Comparator.comparingInt(Key::tenant).thenComparingLong(Key::position)));
    }

    @Override
    void fill(State state) {
        Random random = new Random(1);
        for (int tenant = 0; tenant < tenants; tenant++) {
            for (int position = 0; position < INITIAL_ENTRIES; position++) {
                state.entries.put(new Key(tenant, position), new Entry(0, 0, Inputs.text(random, TEXT_LENGTH)));
            }
        }
    }

    @Override
    public Append next(RandomGenerator random, int node) {
        return new Append(
                Inputs.homeOf(random, node, tenants),
                Inputs.between(random, 1, 1_000),
                Inputs.text(random, TEXT_LENGTH));
    }

    @Override
    public long apply(State state, Append append) {
        NavigableMap<Key, Entry> log = state.of(append.tenant);
        Map.Entry<Key, Entry> last = entriesRead == 1 ? log.lastEntry() : readDown(log);
        long position = last.getKey().position + 1;
        log.put(
                new Key(append.tenant, position),
                new Entry(append.amount, last.getValue().total + append.amount, append.text));
        return position;
    }

    /** Returns the last entry, after it has compared the totals of those before it. */
    private Map.Entry<Key, Entry> readDown(NavigableMap<Key, Entry> log) {
        Iterator<Map.Entry<Key, Entry>> entries = log.descendingMap().entrySet().iterator();
        Map.Entry<Key, Entry> last = entries.next();
        Entry later = last.getValue();
        for (int read = 1; read < entriesRead; read++) {
            Entry earlier = entries.next().getValue();
            requireEqual("An earlier total", earlier.total, later.total - later.amount);
            later = earlier;
        }
        return last;
    }

    @Override
    public void count(Append append, long position, AtomicLongArray counters) {
        counters.incrementAndGet(APPENDS);
        counters.addAndGet(POSITIONS, position);
        counters.addAndGet(AMOUNTS, append.amount);
    }

    @Override
    public void check(State state, long[] counters) {
        long positions = 0;
        long amounts = 0;
        for (int tenant = 0; tenant < tenants; tenant++) {
            long position = 0;
            long total = 0;
            for (Map.Entry<Key, Entry> entry : state.of(tenant).entrySet()) {
                total += entry.getValue().amount;
                requireEqual("A position", entry.getKey().position, position);
                requireEqual("A running total", entry.getValue().total, total);
                positions += position < INITIAL_ENTRIES ? 0 : position;
                position++;
            }
            amounts += total;
        }
        requireEqual(
                "The number of entries", state.entries.size(), (long) tenants * INITIAL_ENTRIES + counters[APPENDS]);
        requireEqual("The sum of the appended positions", positions, counters[POSITIONS]);
        requireEqual("The sum of the amounts", amounts, counters[AMOUNTS]);
    }

    @Override
    public String schema() {
        return "logs.sql";
    }

    @Override
    public Call call(Append append) {
        return new Call("""
                INSERT INTO entries
                SELECT tenant, position + 1, ?, total + ?, ? FROM entries WHERE tenant = ? ORDER BY position DESC LIMIT 1
                RETURNING position""", append.amount, append.amount, append.text, append.tenant);
    }

    /** The keys descend, because etcd loads and sorts a whole range to find its last key. */
    @Override
    public KeyValueLayout<?, Append> keyValueLayout() {
        return new KeyValueLayout<>(this, Logs::fetch, Set.of("entries"));
    }

    private static void fetch(State state, Append append, Reads reads) throws Exception {
        reads.last(state.entries, new Key(append.tenant, 0), new Key(append.tenant, Long.MAX_VALUE));
        reads.send();
        reads.guardAbsent(state.entries, new Key(append.tenant, state.entries.lastKey().position + 1));
    }
}
