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

/** The list of shards. It never reuses a number, because a process that missed a removal still has the old files. */
final class Catalog implements TypedStateMachine<Catalog.Command, Catalog.State> {
    sealed interface Command {}

    @Tag(1)
    record Add(String prefix, int shardsMax) implements Command {}

    @Tag(2)
    record Remove(int number) implements Command {}

    /** The shards' numbers by prefix. A command replaces the state, so reads and snapshots need no copy. */
    record State(Map<String, Integer> numbers, int lastNumber) {}

    private static final Codec<State> STATE = Codec.records(State.class);

    State state = new State(Map.of(), 0);

    Mount<Command, State, Catalog> mount() {
        return Mount.of(1, "catalog", 1, Codec.records(Command.class), this);
    }

    @Override
    public State apply(Command command, Transaction transaction) {
        Map<String, Integer> numbers = new TreeMap<>(state.numbers());
        int last = state.lastNumber();
        switch (command) {
            case Remove remove -> numbers.values().remove(remove.number());
            case Add add -> {
                if (!numbers.containsKey(add.prefix())) {
                    if (numbers.size() >= add.shardsMax()) {
                        throw new CommandRejectedException(
                                "The heap holds only " + add.shardsMax() + " shards. Raise -Xmx");
                    }
                    numbers.put(add.prefix(), ++last);
                }
            }
        }
        state = new State(numbers, last);
        return state;
    }

    @Override
    public Snapshot snapshot() {
        State view = state;
        return out -> STATE.write(view, out);
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.ofSnapshot(1); // equal states write equal bytes, so a node that differs is wrong
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        state = STATE.read(in);
    }
}
