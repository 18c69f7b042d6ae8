package io.zab.spring.internal.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.jsontype.TypeDeserializer;

/**
 * Reads a collection or map that has only a getter. If the getter returns the bean's own, that gets the elements. If it
 * returns a view or a copy, they go to the field that makes it return them. Otherwise the value is computed, and is skipped.
 */
final class GetterProperty extends SettableBeanProperty.Delegating {
    /** Defers the search for a deserializer, because a computed value may have a type that Jackson can only write. */
    private static final class Deferred extends ValueDeserializer<Object> {
        private final SettableBeanProperty property;

        Deferred(SettableBeanProperty property) {
            this.property = property;
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            return find(context).deserialize(json, context);
        }

        @Override
        public Object deserializeWithType(JsonParser json, DeserializationContext context, TypeDeserializer types) {
            return find(context).deserializeWithType(json, context, types);
        }

        private ValueDeserializer<Object> find(DeserializationContext context) {
            return context.findContextualValueDeserializer(property.getType(), property);
        }
    }

    /** The fields of this property's type that belong to no other property. */
    private final List<Field> candidates;

    private GetterProperty(SettableBeanProperty property, List<Field> candidates) {
        super(property);
        this.candidates = candidates;
    }

    static GetterProperty of(SettableBeanProperty property, BeanDescription bean) {
        List<Field> candidates = new ArrayList<>();
        for (AnnotatedField field : bean.getClassInfo().fields()) {
            if (!Modifier.isTransient(field.getModifiers())
                    && Objects.equals(
                            field.getType().getContentType(), property.getType().getContentType())
                    && Objects.equals(
                            field.getType().getKeyType(), property.getType().getKeyType())
                    && bean.findProperties().stream()
                            .noneMatch(other -> other.getInternalName().equals(field.getName()))
                    && field.getAnnotated().trySetAccessible()) {
                candidates.add(field.getAnnotated());
            }
        }
        return new GetterProperty(
                property.hasValueDeserializer() || property.getManagedReferenceName() != null
                        ? property
                        : property.withValueDeserializer(new Deferred(property)),
                List.copyOf(candidates));
    }

    @Override
    protected SettableBeanProperty withDelegate(SettableBeanProperty property) {
        return new GetterProperty(property, candidates);
    }

    /** Makes Jackson create the bean before it reads this property. */
    @Override
    public boolean isMerging() {
        return true;
    }

    @Override
    public void deserializeAndSet(JsonParser json, DeserializationContext context, Object bean) {
        if (json.hasToken(JsonToken.VALUE_NULL) || (candidates.isEmpty() && own(bean) == null)) {
            json.skipChildren();
        } else {
            set(context, bean, deserialize(json, context));
        }
    }

    @Override
    public Object deserializeSetAndReturn(JsonParser json, DeserializationContext context, Object bean) {
        deserializeAndSet(json, context, bean);
        return bean;
    }

    @Override
    public void set(DeserializationContext context, Object bean, @Nullable Object sent) {
        if (sent == null || hasElements(get(bean), sent) || replace(own(bean), sent)) {
            return;
        }
        for (Field candidate : candidates) {
            Object stored = ReflectionUtils.getField(candidate, bean);
            // A getter that filters the field must not shorten what another getter has put there.
            if (stored != null && elements(stored).size() <= elements(sent).size()) {
                Object before = stored instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : elements(stored);
                if (replace(stored, sent)) {
                    if (hasElements(get(bean), sent)) {
                        return;
                    }
                    replace(stored, before);
                }
            }
        }
    }

    @Override
    public Object setAndReturn(DeserializationContext context, Object bean, @Nullable Object sent) {
        set(context, bean, sent);
        return bean;
    }

    /** Returns the getter's result if the bean stores that object, and it is no constant. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object own(Object bean) {
        Object first = get(bean);
        return first == get(bean) && isModifiable(first) ? first : null;
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isModifiable(@Nullable Object container) {
        try {
            if (container instanceof Map<?, ?> map) {
                map.putAll(Map.of());
            } else if (container instanceof Collection<?> collection) {
                collection.addAll(List.of());
            }
        } catch (UnsupportedOperationException _) {
            return false;
        }
        // These accept an empty addition.
        return Stream.of(Collections.emptyList(), Collections.emptySet(), Collections.emptyMap())
                .noneMatch(constant -> constant == container);
    }

    private @Nullable Object get(Object bean) {
        try {
            return getMember().getValue(bean);
        } catch (IllegalArgumentException _) {
            // The getter computes its result from properties that have not been read yet.
            return null;
        }
    }

    private static boolean hasElements(@Nullable Object container, Object sent) {
        return container != null
                && (sent.equals(container) || elements(container).equals(elements(sent)));
    }

    private static List<?> elements(Object container) {
        return switch (container) {
            case Map<?, ?> map -> new ArrayList<>(map.entrySet());
            case Collection<?> collection -> new ArrayList<>(collection);
            default -> List.of();
        };
    }

    /** Adds before it clears, because a view such as {@code Map.values()} allows only the second. */
    @SuppressWarnings("unchecked")
    private static boolean replace(@Nullable Object container, Object content) {
        try {
            if (container instanceof Map<?, ?> map && content instanceof Map<?, ?> entries) {
                map.clear();
                ((Map<Object, Object>) map).putAll(entries);
                return true;
            } else if (container instanceof Collection<?> collection && content instanceof Collection<?> elements) {
                elements.stream().limit(1).forEach(((Collection<Object>) collection)::add);
                collection.clear();
                ((Collection<Object>) collection).addAll(elements);
                return true;
            }
            return false;
        } catch (UnsupportedOperationException _) {
            return false;
        }
    }
}
