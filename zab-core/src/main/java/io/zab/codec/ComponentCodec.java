package io.zab.codec;

import io.zab.Codec;
import io.zab.codec.RecordCodec.Dialect;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.Map;

/** The codecs of the keys, or of the values, of one component of a replicated record. Thread-safe. */
final class ComponentCodec {
    private record Variant(Dialect dialect, int readerVersion) {}

    private final String name;
    private final String part;
    private final Type type;
    private final Dialect lenient;
    private final ValueShape shape;
    private final Codec<Object> readOnly;
    private final Codec<Object> modifiable;

    /** The codecs that few programs need. It is replaced without a lock, so a race only derives one again. */
    private volatile Map<Variant, Codec<Object>> variants = Map.of();

    /** Set once a constructor has refused unmodifiable collections, so that later reads cost no exception. */
    private volatile boolean readsLeniently;

    private ComponentCodec(String name, String part, Type type, Dialect dialect, Dialect lenient) {
        this.name = name;
        this.part = part;
        this.type = type;
        this.lenient = lenient;
        this.readOnly = derive(dialect, Integer.MAX_VALUE);
        this.shape = ValueShape.of(type);
        this.modifiable =
                dialect.isValue() && shape.isMutable() ? derive(Dialect.MODIFIABLE_VALUE, Integer.MAX_VALUE) : readOnly;
    }

    static ComponentCodec ofKeys(String name, Type type) {
        return new ComponentCodec(name, "key", type, Dialect.KEY, Dialect.LENIENT_KEY);
    }

    static ComponentCodec ofValues(String name, Type type) {
        return new ComponentCodec(name, "value", type, Dialect.VALUE, Dialect.LENIENT_VALUE);
    }

    private Codec<Object> derive(Dialect dialect, int readerVersion) {
        return RecordCodec.ofComponent(type, "The " + part + " of " + name, dialect, readerVersion);
    }

    ValueShape shape() {
        return shape;
    }

    Codec<Object> readOnly() {
        return readOnly;
    }

    Codec<Object> modifiable() {
        return modifiable;
    }

    Codec<Object> variant(Dialect dialect) {
        return variant(dialect, Integer.MAX_VALUE);
    }

    Codec<Object> variant(Dialect dialect, int readerVersion) {
        Variant variant = new Variant(dialect, readerVersion);
        Codec<Object> codec = variants.get(variant);
        if (codec == null) {
            codec = derive(dialect, readerVersion);
            Map<Variant, Codec<Object>> more = new HashMap<>(variants);
            more.put(variant, codec);
            variants = more;
        }
        return codec;
    }

    byte[] encode(Codec<Object> codec, Object value, int bytesMax) {
        try {
            return codec.encode(value, bytesMax);
        } catch (IOException e) {
            throw new IllegalArgumentException(name + " cannot store this " + part + ": " + e.getMessage(), e);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    Object decode(Codec<Object> codec, byte[] bytes) {
        try {
            return decodeOrFail(codec == readOnly && readsLeniently ? variant(lenient) : codec, bytes);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "This release cannot read a stored " + part + " of " + name + ": " + e.getMessage()
                            + ". Its types and constructors must accept all that any release has stored",
                    e);
        }
    }

    /** A constructor may sort the list that it is given. It then gets collections like those that it first had. */
    @SuppressWarnings("ReferenceEquality")
    Object decodeOrFail(Codec<Object> codec, byte[] bytes) throws IOException {
        try {
            return codec.decode(bytes);
        } catch (ConstructorFailure e) {
            if (!shape.isMutable()) {
                throw e;
            }
            Object decoded = variant(lenient).decode(bytes);
            if (codec == readOnly) {
                readsLeniently = true;
            }
            return decoded;
        }
    }
}
