package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decodes a list, set or map that its caller may change. */
record ModifiableCodec(Codec<Object> collection) implements Codec<Object> {
    static Object copyOf(Object value) {
        return switch (value) {
            case List<?> list -> new ArrayList<>(list);
            case Set<?> set -> new LinkedHashSet<>(set);
            case Map<?, ?> map -> new LinkedHashMap<>(map);
            default -> value;
        };
    }

    @Override
    public void write(Object value, DataOutput out) throws IOException {
        collection.write(value, out);
    }

    @Override
    public Object read(DataInput in) throws IOException {
        return copyOf(collection.read(in));
    }

    @Override
    public int since(Object value) {
        return collection.since(value);
    }
}
