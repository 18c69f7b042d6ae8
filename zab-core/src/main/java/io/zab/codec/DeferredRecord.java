package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Composes a record's method handles at its first use. Composing is slow, and most commands are never used. */
final class DeferredRecord implements Codec<Object> {
    private final Supplier<ComposedRecord> composer;

    /** Threads may race to set it, because a composed record is immutable. */
    private @Nullable ComposedRecord composed;

    DeferredRecord(Supplier<ComposedRecord> composer) {
        this.composer = composer;
    }

    ComposedRecord composed() {
        ComposedRecord known = composed;
        if (known == null) {
            known = composer.get();
            composed = known;
        }
        return known;
    }

    @Override
    public void write(Object value, DataOutput out) throws IOException {
        composed().write(value, out);
    }

    @Override
    public Object read(DataInput in) throws IOException {
        return composed().read(in);
    }

    @Override
    public int since(Object value) {
        return composed().since(value);
    }
}
