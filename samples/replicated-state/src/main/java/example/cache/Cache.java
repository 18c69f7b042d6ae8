package example.cache;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Strings that expire. A command's result says whether it changed anything. */
final class Cache implements TypedStateMachine<Command, Boolean> {
    private record Entry(String value, Instant expires) {}

    private record State(Map<String, Entry> entries) {}

    static final Codec<State> STATE = Codec.records(State.class);

    final transient ChangeFeed changes = new ChangeFeed(); // transient: not replicated
    private final Map<String, Entry> entries = new TreeMap<>();

    @Override
    public Boolean apply(Command command, Transaction transaction) {
        Instant now = transaction.leaderTime(); // the same on every node
        if (command instanceof Command.Put put) {
            store(put.key(), new Entry(put.value(), now.plusSeconds(put.seconds())));
            return true;
        } else if (command instanceof Command.Remove remove) {
            return remove(remove.key());
        }
        List<String> expired = expiredKeys(now);
        expired.forEach(this::remove);
        return !expired.isEmpty();
    }

    @Override
    public Snapshot snapshot() {
        State copy = new State(new TreeMap<>(entries)); // apply continues while zab writes it
        return out -> STATE.write(copy, out);
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.ofSnapshot(1); // equal states write equal bytes, so a node that differs is wrong
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        Map<String, Entry> restored = STATE.read(in).entries();
        for (String key : List.copyOf(entries.keySet())) {
            if (!restored.containsKey(key)) {
                remove(key); // nothing of the earlier state may remain
            }
        }
        restored.forEach(this::store);
    }

    Optional<String> get(String key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    List<String> expiredKeys(Instant now) {
        return entries.keySet().stream()
                .filter(key -> entries.get(key).expires().isBefore(now))
                .toList();
    }

    private void store(String key, Entry entry) {
        entries.put(key, entry);
        changes.publish(key, Optional.of(entry.value()));
    }

    private boolean remove(String key) {
        boolean present = entries.remove(key) != null;
        if (present) {
            changes.publish(key, Optional.empty());
        }
        return present;
    }
}
