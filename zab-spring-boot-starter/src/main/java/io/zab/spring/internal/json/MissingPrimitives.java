package io.zab.spring.internal.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.Serial;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.ClassUtil;

/**
 * Reads JSON that was stored before its class gained a primitive, which is then zero or false. It refuses an unknown
 * property, because that may be the missing one, misspelt. An explicit null stays an error.
 */
final class MissingPrimitives {
    private MissingPrimitives() {}

    static JsonMapper addTo(JsonMapper mapper) {
        JsonMapper.Builder copy = mapper.rebuild();
        return copy.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .annotationIntrospector(new NoUnknownProperties(copy.annotationIntrospector()))
                .addHandler(new ComputedProperties())
                .addModule(new SimpleModule(MissingPrimitives.class.getName()).setDeserializerModifier(new Modifier()))
                .build();
    }

    /** Skips a property that has only a getter: the class writes it, so it is no misspelling. */
    private static final class ComputedProperties extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser json,
                ValueDeserializer<?> deserializer,
                Object bean,
                String name) {
            Class<?> type = bean instanceof Class<?> raw ? raw : bean.getClass();
            boolean computed = context.introspectBeanDescription(context.constructType(type)).findProperties().stream()
                    .anyMatch(property ->
                            property.hasGetter() && property.getName().equals(name));
            if (computed) {
                json.skipChildren();
            }
            return computed;
        }
    }

    private static final class NoUnknownProperties extends AnnotationIntrospectorPair {
        @Serial
        private static final long serialVersionUID = 1;

        NoUnknownProperties(AnnotationIntrospector application) {
            super(application, NopAnnotationIntrospector.instance);
        }

        @Override
        public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
                MapperConfig<?> config, Annotated member) {
            JsonIgnoreProperties.Value ignored = super.findPropertyIgnoralByName(config, member);
            return ignored == null ? null : ignored.withoutIgnoreUnknown();
        }
    }

    private static final class Modifier extends ValueDeserializerModifier {
        @Serial
        private static final long serialVersionUID = 1;

        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier type, ValueDeserializer<?> deserializer) {
            Class<?> raw = type.getBeanClass();
            return raw.isPrimitive() && raw != void.class
                    ? new ZeroIfAbsent(deserializer, ClassUtil.defaultValue(raw))
                    : deserializer;
        }
    }

    private static final class ZeroIfAbsent extends DelegatingDeserializer {
        private final Object zero;

        ZeroIfAbsent(ValueDeserializer<?> deserializer, Object zero) {
            super(deserializer);
            this.zero = zero;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
            return new ZeroIfAbsent(deserializer, zero);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return zero;
        }
    }
}
