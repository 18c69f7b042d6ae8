package io.zab.spring.internal.json;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.deser.std.ContainerDeserializerBase;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;

/** Stores a JSON document with its length, so that it can be one of several values in a stream. */
final class JsonCodec<T> implements Codec<T> {
    private static final class Document extends ByteArrayOutputStream {
        private final int bytesMax;
        private boolean overflowed;

        Document(int bytesMax) {
            super(256);
            this.bytesMax = bytesMax;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            overflowed |= length > bytesMax - count;
            requireWithinLimit();
            super.write(bytes, offset, length);
        }

        void requireWithinLimit() {
            if (overflowed) {
                throw new PayloadTooLargeException("Not applied: the JSON takes more than " + bytesMax + " bytes");
            }
        }
    }

    private final ObjectWriter writer;
    private final ObjectReader reader;
    private final Supplier<ObjectReader> completingReader;

    private JsonCodec(JsonMapper application, JavaType type) {
        StoredForms forms = StoredForms.of(application);
        this.writer = forms.mapper().writerFor(type);
        // A final field may have a type for which Jackson finds no deserializer. The application's mapper skips it.
        boolean readsStoredForms = hasDeserializer(forms.mapper(), type);
        this.reader = (readsStoredForms ? forms.mapper() : application).readerFor(type);
        this.completingReader = SingletonSupplier.of(() ->
                (readsStoredForms ? forms.completing().get() : MissingPrimitives.addTo(application)).readerFor(type));
    }

    private static boolean hasDeserializer(JsonMapper mapper, JavaType type) {
        try {
            return mapper._deserializationContext().findRootValueDeserializer(type) != null;
        } catch (JacksonException _) {
            return false;
        }
    }

    /** Returns a codec for the type, which must be that of {@code T}, or null if the application has no mapper. */
    static <T> @Nullable Codec<T> create(BeanFactory beans, Type type) {
        JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfAvailable();
        if (mapper == null) {
            return null;
        }
        JavaType root = mapper.constructType(type);
        try {
            ValueDeserializer<?> deserializer = mapper._deserializationContext().findRootValueDeserializer(root);
            requireReadable(deserializer, false, root.getRawClass().getSimpleName(), new HashSet<>());
        } catch (JacksonException e) {
            throw new IllegalArgumentException("Jackson cannot read " + type.getTypeName() + ": " + e.getMessage(), e);
        }
        return new JsonCodec<>(mapper, root);
    }

    /** Declared, so that a mount accepts this codec at any version. */
    @Override
    public int since(T value) {
        return 1;
    }

    @Override
    public void write(T value, DataOutput out) throws IOException {
        Codec.bytes().write(toJson(value, Integer.MAX_VALUE), out);
    }

    @Override
    public byte[] encode(T value, int bytesMax) throws IOException {
        return Codec.bytes().encode(toJson(value, bytesMax));
    }

    private byte[] toJson(T value, int bytesMax) throws IOException {
        Document json = new Document(bytesMax);
        try {
            writer.writeValue(json, value);
        } catch (JacksonException e) {
            json.requireWithinLimit(); // Jackson wraps that exception.
            throw new IOException(e.getMessage(), e);
        }
        return json.toByteArray();
    }

    @Override
    public T read(DataInput in) throws IOException {
        T value = fromJson(Codec.bytes().read(in));
        if (value == null) {
            throw new IOException("The JSON document is null. Store a value instead");
        }
        return value;
    }

    private @Nullable T fromJson(byte[] json) throws IOException {
        try {
            return reader.readValue(json);
        } catch (JacksonException refusal) {
            try {
                return completingReader.get().readValue(json);
            } catch (JacksonException e) {
                // The unknown property comes first, because a report of the error may be cut short.
                String typo = e instanceof UnrecognizedPropertyException unknown
                                && !(refusal instanceof UnrecognizedPropertyException)
                        ? "The property \"" + unknown.getPropertyName() + "\" is unknown. "
                        : "";
                throw new IOException(typo + refusal.getMessage(), refusal);
            }
        }
    }

    /** Finds the types that Jackson would write, and reject only when it reads them. */
    private static void requireReadable(
            @Nullable ValueDeserializer<?> deserializer, boolean mayHaveTypeId, String path, Set<Object> seen) {
        if (deserializer instanceof UnsupportedTypeDeserializer
                || (deserializer instanceof AbstractDeserializer
                        && !mayHaveTypeId
                        && deserializer.getObjectIdReader(null) == null)) {
            throw unreadable(path, deserializer.handledType());
        }
        if (deserializer instanceof ContainerDeserializerBase<?> container) {
            requireReadable(container.getContentDeserializer(), true, path + "[]", seen);
        } else if (deserializer instanceof BeanDeserializerBase bean && seen.add(bean.getValueType())) {
            if (!mayHaveTypeId && !bean.getValueInstantiator().canInstantiate()) {
                throw unreadable(path, bean.handledType());
            }
            bean.properties().forEachRemaining(each -> {
                if (!each.isIgnorable() && each.getInjectableValueId() == null) {
                    requireReadable(
                            each.getValueDeserializer(),
                            each.hasValueTypeDeserializer(),
                            path + "." + each.getName(),
                            seen);
                }
            });
        }
    }

    private static IllegalArgumentException unreadable(String path, Class<?> type) {
        return new IllegalArgumentException("Jackson cannot create the " + type.getName() + " of " + path
                + ". Use a concrete type, or add @JsonTypeInfo, a creator or a Jackson module for it");
    }
}
