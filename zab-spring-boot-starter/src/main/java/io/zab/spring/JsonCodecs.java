package io.zab.spring;

import io.zab.Codec;
import io.zab.spring.internal.json.JacksonCodecs;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Creates codecs that store values as JSON, with the application's {@code JsonMapper} bean. Inject this bean.
 *
 * <p>A codec stores a 32-bit length and the JSON in UTF-8. It also reads JSON that Jackson 2 wrote with its defaults.
 * A missing primitive is zero or false, unless the JSON also has an unknown property, which may be a misspelling.
 *
 * <p>While a reader still uses Jackson 2, set {@code spring.jackson.use-jackson2-defaults=true}: it would refuse an
 * enum's {@code toString()}. Give a getter that begins with two capitals, such as {@code getURL()}, its name of Jackson
 * 2 with {@code @JsonProperty("url")}. The codecs write a {@code Month} by its name, and also an enum whose
 * constants share a {@code toString()}.
 */
public final class JsonCodecs {
    private final BeanFactory beans;

    JsonCodecs(BeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Returns a codec for a class.
     *
     * @throws IllegalArgumentException if the mapper cannot read the class or one of its properties
     * @throws IllegalStateException if the application has no mapper
     */
    public <T> Codec<T> of(Class<T> type) {
        return JacksonCodecs.create(beans, type);
    }

    /** Like {@link #of(Class)}, for a generic type such as {@code List<Order>}. */
    public <T> Codec<T> of(ParameterizedTypeReference<T> type) {
        return JacksonCodecs.create(beans, type.getType());
    }
}
