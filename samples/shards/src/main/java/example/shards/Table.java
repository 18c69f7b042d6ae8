package example.shards;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** The keys of one shard. A command's result says whether it added a key. */
final class Table implements TypedStateMachine<Table.Command, Boolean> {
    sealed interface Command {}

    @Tag(1)
    record Put(String key, String value) implements Command {}

    /** Ends all reads and writes, so that a process with an outdated catalog cannot use a removed shard. */
    @Tag(2)
    record Seal() implements Command {}

    private record State(Map<String, String> rows, boolean sealed) {}

    private static final Codec<State> STATE = Codec.records(State.class);

    private Map<String, String> rows = new TreeMap<>();
    private boolean sealed;

    Mount<Command, Boolean, Table> mount() {
        return Mount.of(1, "table", 1, Codec.records(Command.class), this);
    }

    @Override
    public Boolean apply(Command command, Transaction transaction) {
        return switch (command) {
            case Put(String key, String value) -> rows().put(key, value) == null;
            case Seal() -> {
                sealed = true;
                yield false;
            }
        };
    }

    Map<String, String> rows() {
        if (sealed) {
            throw new CommandRejectedException("The shard is being removed");
        }
        return rows;
    }

    @Override
    public Snapshot snapshot() {
        State copy = new State(new TreeMap<>(rows), sealed);
        return out -> STATE.write(copy, out);
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.ofSnapshot(1); // equal states write equal bytes, so a node that differs is wrong
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        State restored = STATE.read(in);
        rows = new TreeMap<>(restored.rows());
        sealed = restored.sealed();
    }
}
