package io.zab.runtime.record;

import io.zab.codec.MapCodec;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Tree;
import io.zab.record.view.Views.Selection;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** One call of {@code watch}. It keeps neither a state nor a queue. */
final class Watch {
    private final MapCodec codec;
    private final Selection selection;
    private final BiConsumer<Object, Optional<Object>> listener;
    private volatile boolean closed;

    Watch(MapCodec codec, Selection selection, BiConsumer<Object, Optional<Object>> listener) {
        this.codec = codec;
        this.selection = selection;
        this.listener = listener;
    }

    String name() {
        return codec.name();
    }

    /** Returns the range whose changes it may report. */
    ChangeIndex.Target target() {
        return new ChangeIndex.Target(selection.map(), selection.bounds());
    }

    void close() {
        closed = true;
    }

    /** Reports the changes between two states, in the order of their keys. {@code caller} runs each call of the listener. */
    void report(RecordState before, RecordState after, Consumer<Runnable> caller) {
        for (Tree.Difference difference : target().changes(before, after)) {
            Key key = difference.key();
            if (closed) {
                return;
            } else if (selection.range().test(key)) {
                Cell old = difference.before();
                Cell now = difference.after();
                if (old == null || now == null || !Arrays.equals(old.value(), now.value())) {
                    caller.accept(() -> listener.accept(
                            codec.decodeKey(key.bytes()),
                            Optional.ofNullable(now).map(cell -> codec.decodeValue(cell.value(), false))));
                }
            }
        }
    }
}
