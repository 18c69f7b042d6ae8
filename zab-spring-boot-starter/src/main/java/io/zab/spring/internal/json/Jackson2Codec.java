package io.zab.spring.internal.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import io.zab.Codec;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** The JSON codec on Jackson 2, which Spring Boot 3.5 configures. */
final class Jackson2Codec<T> extends JsonCodec<T> {
    private final ObjectReader reader;
    private final ObjectWriter writer;

    private Jackson2Codec(ObjectMapper mapper, JavaType type) {
        this.reader = mapper.readerFor(type);
        this.writer = mapper.writerFor(type);
    }

    /** Returns null if the application has no mapper of this version. */
    static <T> @Nullable Codec<T> create(BeanFactory beans, Type type) {
        ObjectMapper mapper = beans.getBeanProvider(ObjectMapper.class).getIfAvailable();
        if (mapper == null) {
            return null;
        }
        JavaType root = mapper.constructType(type);
        try {
            JsonDeserializer<?> deserializer = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                    .createDummyInstance(mapper.getDeserializationConfig())
                    .findRootValueDeserializer(root);
            requireReadable(deserializer, false, root.getRawClass().getSimpleName(), new HashSet<>());
        } catch (JsonMappingException e) {
            throw new IllegalArgumentException("Jackson cannot read " + type.getTypeName() + ": " + e.getMessage(), e);
        }
        return new Jackson2Codec<>(mapper, root);
    }

    /** Finds the types that Jackson would write, and reject only when it reads them. */
    private static void requireReadable(
            @Nullable JsonDeserializer<?> deserializer, boolean mayHaveTypeId, String path, Set<Object> seen) {
        if (deserializer instanceof UnsupportedTypeDeserializer
                || (deserializer instanceof AbstractDeserializer
                        && !mayHaveTypeId
                        && deserializer.getObjectIdReader() == null)) {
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
        writer.writeValue(out, value);
    }

    @Override
    @Nullable
    T fromJson(byte[] json) throws IOException {
        return reader.readValue(json);
    }
}
