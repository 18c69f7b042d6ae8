package io.zab.examples.typed;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the items in a warehouse. A command's result says whether it was accepted. */
final class Stock implements TypedStateMachine<Command, Boolean> {
    private record Line(String item, long count) {}

    private record State(List<Line> lines) {}

    private static final Codec<State> STATE = Codec.records(State.class);

    private final Map<String, Long> counts = new TreeMap<>();

    long count(String item) {
        return counts.getOrDefault(item, 0L);
    }

    @Override
    public Boolean apply(Command command, Transaction transaction) {
        switch (command) {
            case Command.Add(String item, int n) when n > 0 -> counts.put(item, count(item) + n);
            case Command.Take(String item, int n) when n > 0 && n <= count(item) -> counts.put(item, count(item) - n);
            case Command.Discard(String item) -> counts.remove(item);
            case Command.Add _, Command.Take _ -> {
                return false; // reject a command in the result; an exception would stop the node
            }
        }
        return true;
    }

    @Override
    public Snapshot snapshot() {
        State view = new State(counts.entrySet().stream()
                .map(entry -> new Line(entry.getKey(), entry.getValue()))
                .toList());
        return out -> STATE.write(view, out);
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot()); // sorted, so equal states write equal bytes
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        counts.clear();
        STATE.read(in).lines().forEach(line -> counts.put(line.item(), line.count()));
    }
}
