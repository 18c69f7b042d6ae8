package io.zab.record.update;

import io.zab.codec.RecordSchema;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RecordState;
import io.zab.record.view.ReadObserver;
import io.zab.record.view.Views;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** A record's state, to which a test applies commands in an order of its choice. */
final class Commands<S> {
    static final int BYTES_MAX = 1 << 20;

    private record Call<S>(Function<S, ?> function) implements Update<S> {
        @Override
        public Object run(S state) {
            return function.apply(state);
        }

        @Override
        public long deadlineNanos() {
            return 0;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean markSent() {
            return true;
        }

        @Override
        public void markUnsent() {}

        @Override
        public void markParked(int version) {}
    }

    RecordState head = RecordState.EMPTY;
    boolean hasRanges = true;
    private final RecordSchema<S> schema;
    private long foreignIds;

    Commands(Class<S> type) {
        schema = RecordSchema.of(type);
    }

    /** Runs functions as one batch, on the current state with these batches on top. */
    Batch<S> run(List<Batch<S>> inFlight, List<? extends Function<S, ?>> functions) {
        Overlay below = new Overlay(head);
        inFlight.forEach(batch -> below.push(batch.layer));
        Batch<S> batch = new Batch<>(below, hasRanges);
        for (Function<S, ?> function : functions) {
            if (!batch.add(Run.of(new Call<>(function), schema, batch, BYTES_MAX, 1), BYTES_MAX)) {
                throw new AssertionError("the batch is full");
            }
        }
        return batch;
    }

    Batch<S> run(Function<S, ?> function) {
        return run(List.of(), List.of(function));
    }

    /** Returns a batch's command as another node decodes it. */
    Patch patchOf(Batch<S> batch, long id) {
        Patch patch = new Patch(id, batch.chained, batch.base.revision(), 0, batch.layer.parts(batch.below));
        try {
            return PatchFormat.decode(ByteBuffer.wrap(PatchFormat.encode(patch)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Applies a command of node 1, and returns whether it has won. */
    boolean apply(Patch patch) {
        long before = head.revision();
        head = head.apply(patch, 1, 0).state();
        return head.revision() > before;
    }

    /** Runs a function on another node, and applies its writes. */
    void write(Function<S, ?> function) {
        head = head.apply(patchOf(run(function), ++foreignIds), 2, 0).state();
    }

    S read() {
        return Views.of(schema, head, ReadObserver.NONE);
    }
}
