package io.zab.spring.internal.json;

import io.zab.Codec;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.deser.std.ContainerDeserializerBase;
import tools.jackson.databind.json.JsonMapper;

/** The JSON codec on Jackson 3, which Spring Boot 4 configures. */
final class Jackson3Codec<T> extends JsonCodec<T> {
    private final ObjectReader reader;
    private final ObjectWriter writer;

    private Jackson3Codec(JsonMapper mapper, JavaType type) {
        this.reader = mapper.readerFor(type);
        this.writer = mapper.writerFor(type);
    }

    /** Returns null if the application has no mapper of this version. */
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
        return new Jackson3Codec<>(mapper, root);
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

    @Override
    void writeJson(T value, OutputStream out) throws IOException {
        try {
            writer.writeValue(out, value);
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    @Nullable
    T fromJson(byte[] json) throws IOException {
        try {
            return reader.readValue(json);
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
