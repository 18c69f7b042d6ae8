package io.zab.testkit;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.ReorderWarning;
import io.zab.testkit.internal.Replica;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** Sold seats with an index that shows in no snapshot and no result, so only a comparison of fields can check it. */
final class IndexedSeats implements TypedStateMachine<Long, Boolean> {
    /** Several of these collide in small hash tables. */
    private static final List<Long> SEATS = List.of(64L, 7L, 32L, 3L, 128L, 1L, 16L);

    /** How {@code restore} rebuilds the index. */
    enum Restore {
        SAME,
        REVERSED,
        LOSES_ALL,
        LOSES_ONE,
        CHANGES_ONE
    }

    private final Function<List<Long>, Object> indexer;
    private final Restore restore;
    private final List<Long> sold = new ArrayList<>();
    Object index;

    IndexedSeats(Function<List<Long>, Object> indexer, Restore restore) {
        this.indexer = indexer;
        this.restore = restore;
        index = indexer.apply(List.of());
    }

    /** Describes how a restore changes the state, or returns null. */
    static String difference(Function<List<Long>, Object> indexer, Restore restore) {
        var original = new IndexedSeats(indexer, restore);
        original.sold.addAll(SEATS);
        original.index = indexer.apply(SEATS);
        var before = new CapturedState(Replica.typed(1, "seats", Codec.longs(), original), new ReorderWarning());
        Replica copy = Replica.typed(1, "seats", Codec.longs(), new IndexedSeats(indexer, restore));
        copy.restore(before.snapshot());
        return before.difference(new CapturedState(copy, new ReorderWarning()));
    }

    static void checkInCluster(Function<List<Long>, Object> indexer, Restore restore) {
        try (var cluster = TestCluster.start(1, (ZabNodeBuilder builder) -> {
            var seats = Mount.of(1, "seats", 1, Codec.longs(), new IndexedSeats(indexer, restore));
            builder.mount(seats);
            return seats;
        })) {
            SEATS.forEach(seat -> cluster.get(1).propose(seat).join());
            cluster.assertStateSurvivesRestore();
        }
    }

    static void checkInSimulator(Function<List<Long>, Object> indexer, Restore restore) {
        Simulation.typed(Codec.longs(), () -> new IndexedSeats(indexer, restore))
                .commands(random -> SEATS.get(random.nextInt(SEATS.size())))
                .options(options -> options.shrinkFor(Duration.ZERO))
                .build()
                .run(1);
    }

    @Override
    public Boolean apply(Long seat, Transaction transaction) {
        if (sold.contains(seat)) {
            return false;
        }
        sold.add(seat);
        index = indexer.apply(List.copyOf(sold));
        return true;
    }

    @Override
    public Snapshot snapshot() {
        List<Long> copy = List.copyOf(sold);
        return out -> {
            out.writeInt(copy.size());
            for (long seat : copy) {
                out.writeLong(seat);
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        sold.clear();
        for (int left = in.readInt(); left > 0; left--) {
            sold.add(in.readLong());
        }
        List<Long> indexed = new ArrayList<>(sold);
        switch (restore) {
            case SAME -> {}
            case REVERSED -> Collections.reverse(indexed);
            case LOSES_ALL -> indexed.clear();
            case LOSES_ONE -> indexed.removeIf(seat -> seat == 3);
            case CHANGES_ONE -> indexed.replaceAll(seat -> seat == 3 ? 5 : seat);
        }
        index = indexer.apply(indexed);
    }
}
