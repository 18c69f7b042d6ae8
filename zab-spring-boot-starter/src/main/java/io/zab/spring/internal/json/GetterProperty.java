package io.zab.spring.internal.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Reads a collection or map that has only a getter. The elements go to a field of the bean only if no other property
 * fills it, no other instance shares it, and the getter then returns them. Otherwise the value is computed, and is skipped.
 */
final class GetterProperty extends SettableBeanProperty.Delegating {
    /** Keeps the JSON unread, because a computed value may have a type that Jackson can only write. */
    private static final class Buffering extends ValueDeserializer<Object> {
        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            return context.bufferAsCopyOfValue(json);
        }

        @Override
        public Object deserializeWithType(JsonParser json, DeserializationContext context, TypeDeserializer types) {
            return deserialize(json, context);
        }
    }

    /**
     * Describes where the elements may go.
     *
     * @param property reads the elements
     * @param candidates the fields of the property's type that belong to no other property
     * @param trustsGetter whether the application's mapper adds to whatever a getter returns
     */
    private record Target(
            SettableBeanProperty property, List<Field> candidates, ValueInstantiator beans, boolean trustsGetter) {}

    private final Target target;

    private GetterProperty(SettableBeanProperty buffering, Target target) {
        super(buffering);
        this.target = target;
    }

    /** Returns null if the bean has nowhere to store the property. */
    static @Nullable GetterProperty of(
            SettableBeanProperty property, BeanDescription bean, ValueInstantiator beans, boolean trustsGetter) {
        List<Field> candidates = new ArrayList<>();
        for (AnnotatedField field : bean.getClassInfo().fields()) {
            if (!Modifier.isTransient(field.getModifiers())
                    && field.getType().isContainerType()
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
        return bean.isRecordType() || (candidates.isEmpty() && !trustsGetter)
                ? null
                : new GetterProperty(
                        property.withValueDeserializer(new Buffering()),
                        new Target(property, List.copyOf(candidates), beans, trustsGetter));
    }

    @Override
    protected SettableBeanProperty withDelegate(SettableBeanProperty buffering) {
        return new GetterProperty(buffering, target);
    }

    @Override
    public void deserializeAndSet(JsonParser json, DeserializationContext context, Object bean) {
        set(context, bean, deserialize(json, context));
    }

    @Override
    public Object deserializeSetAndReturn(JsonParser json, DeserializationContext context, Object bean) {
        return setAndReturn(context, bean, deserialize(json, context));
    }

    @Override
    public void set(DeserializationContext context, Object bean, @Nullable Object buffered) {
        if (buffered instanceof TokenBuffer json) {
            GetterFills.defer(context, () -> {
                Object current = get(bean); // This may create the collection.
                List<Object> storage = unfilledStorage(context, bean);
                return () -> {
                    if (!storage.isEmpty() || target.trustsGetter()) {
                        fill(bean, storage, read(context, json, current));
                    }
                };
            });
        }
    }

    @Override
    public Object setAndReturn(DeserializationContext context, Object bean, @Nullable Object buffered) {
        set(context, bean, buffered);
        return bean;
    }

    /** Returns the candidates' collections that are the bean's own, and still have the elements of a new instance. */
    @SuppressWarnings("ReferenceEquality")
    private List<Object> unfilledStorage(DeserializationContext context, Object bean) {
        Object blank = !target.candidates().isEmpty() && target.beans().canCreateUsingDefault()
                ? target.beans().createUsingDefault(context)
                : null;
        List<Object> storage = new ArrayList<>();
        for (Field candidate : target.candidates()) {
            Object stored = ReflectionUtils.getField(candidate, bean);
            Object initial = blank == null ? null : ReflectionUtils.getField(candidate, blank);
            if (stored != null && stored != initial && elements(stored).equals(elements(initial))) {
                storage.add(stored);
            }
        }
        return storage;
    }

    /** Returns null for an unreadable value, unless the bean would then arrive without the elements that were sent. */
    private @Nullable Object read(DeserializationContext context, TokenBuffer buffered, @Nullable Object current) {
        SettableBeanProperty property = target.property();
        try (JsonParser json = buffered.asParserOnFirstToken(context)) {
            return (property.hasValueDeserializer()
                            ? property
                            : property.withValueDeserializer(
                                    context.findContextualValueDeserializer(getType(), property)))
                    .deserialize(json, context);
        } catch (JacksonException e) {
            try (JsonParser json = buffered.asParserOnFirstToken(context)) {
                if (elements(current).isEmpty() && !context.readTree(json).isEmpty()) {
                    throw e.prependPath(getMember().getDeclaringClass(), getName());
                }
            }
            return null;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void fill(Object bean, List<Object> storage, @Nullable Object sent) {
        Object current = get(bean);
        if (sent == null || hasElements(current, sent)) {
            return;
        }
        if (storage.stream().anyMatch(stored -> stored == current)) {
            replace(current, sent);
            return;
        }
        for (Object stored : storage) {
            // A getter that filters the field must not shorten what another getter has put there.
            if (elements(stored).size() <= elements(sent).size()) {
                Object before = stored instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : elements(stored);
                if (replace(stored, sent)) {
                    if (hasElements(get(bean), sent)) {
                        return;
                    }
                    replace(stored, before);
                }
            }
        }
        if (target.trustsGetter() && !elements(current).containsAll(elements(sent))) {
            replace(current, sent);
        }
    }

    private @Nullable Object get(Object bean) {
        try {
            return getMember().getValue(bean);
        } catch (IllegalArgumentException _) {
            // The getter computes its result from a collection that has not been filled yet.
            return null;
        }
    }

    private static boolean hasElements(@Nullable Object container, Object sent) {
        return container != null
                && (sent.equals(container) || elements(container).equals(elements(sent)));
    }

    private static List<?> elements(@Nullable Object container) {
        return switch (container) {
            case Map<?, ?> map -> new ArrayList<>(map.entrySet());
            case Collection<?> collection -> new ArrayList<>(collection);
            case null, default -> List.of();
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
