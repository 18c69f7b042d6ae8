package io.zab.spring.internal.json;

import io.zab.Codec;
import java.lang.reflect.Type;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** Creates codecs with the application's mapper. It loads no class of Jackson if the application lacks it. */
public final class JacksonCodecs {
    private JacksonCodecs() {}

    /** Returns a codec for the type, which must be that of {@code T}. */
    public static <T> Codec<T> create(BeanFactory beans, Type type) {
        Codec<T> codec =
                ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", JacksonCodecs.class.getClassLoader())
                        ? JsonCodec.create(beans, type)
                        : null;
        if (codec == null) {
            throw new IllegalStateException("Cannot store " + type.getTypeName() + " as JSON, because the application"
                    + " has no JsonMapper bean of Jackson 3. Use Spring Boot 4.1 or later with"
                    + " spring-boot-starter-json, or use another codec");
        }
        return codec;
    }
}
