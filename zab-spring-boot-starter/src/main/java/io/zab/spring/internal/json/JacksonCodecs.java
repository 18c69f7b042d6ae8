package io.zab.spring.internal.json;

import io.zab.Codec;
import java.lang.reflect.Type;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** Chooses the application's mapper. It loads no class of a Jackson version that the application lacks. */
public final class JacksonCodecs {
    private JacksonCodecs() {}

    /** Returns a codec for the type, which must be that of {@code T}. */
    public static <T> Codec<T> create(BeanFactory beans, Type type) {
        Codec<T> codec = null;
        if (isPresent("tools.jackson.databind.json.JsonMapper")) {
            codec = Jackson3Codec.create(beans, type);
        }
        if (codec == null && isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
            codec = Jackson2Codec.create(beans, type);
        }
        if (codec == null) {
            throw new IllegalStateException("Cannot store " + type.getTypeName() + " as JSON, because the application"
                    + " has no Jackson mapper bean. Add spring-boot-starter-json, or use another codec");
        }
        return codec;
    }

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, JacksonCodecs.class.getClassLoader());
    }
}
