package io.zab.spring.internal.json;

import java.io.Serial;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * The copies of an application's mapper that read a value as it was stored, with the defaults of Jackson 2 or of Jackson 3.
 * A message or a setting outlives the mapper that wrote it, and without them it would be refused or lose a field.
 *
 * @param mapper writes, and reads first
 * @param completing also reads {@link MissingPrimitives}
 */
record StoredForms(JsonMapper mapper, Supplier<JsonMapper> completing) {
    /** A new mapper inspects every class again, and an application may ask for a codec in each request. */
    private static final Map<JsonMapper, StoredForms> COPIES = new ConcurrentReferenceHashMap<>();

    static StoredForms of(JsonMapper application) {
        return COPIES.computeIfAbsent(application, StoredForms::copy);
    }

    private static StoredForms copy(JsonMapper application) {
        Properties properties = new Properties(
                application.isEnabled(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS),
                application.isEnabled(MapperFeature.USE_GETTERS_AS_SETTERS));
        JsonMapper.Builder copy = application.rebuild();
        JsonMapper mapper = copy.enable(
                        MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS, MapperFeature.USE_GETTERS_AS_SETTERS)
                .annotationIntrospector(new AnnotationIntrospectorPair(
                        new EnumTexts(),
                        new AnnotationIntrospectorPair(copy.annotationIntrospector(), new BeanConventions())))
                .addModule(new SimpleModule(StoredForms.class.getName()).setDeserializerModifier(properties))
                .addModule(MonthNames.MODULE)
                .build();
        return new StoredForms(mapper, SingletonSupplier.of(() -> MissingPrimitives.addTo(mapper)));
    }

    /** Decides how to read each property that is written, but has no setter. */
    private static final class Properties extends ValueDeserializerModifier {
        @Serial
        private static final long serialVersionUID = 1;

        private final boolean applicationReadsFinalFields;
        private final boolean applicationFillsGetters;

        Properties(boolean applicationReadsFinalFields, boolean applicationFillsGetters) {
            this.applicationReadsFinalFields = applicationReadsFinalFields;
            this.applicationFillsGetters = applicationFillsGetters;
        }

        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription.Supplier bean, BeanDeserializerBuilder builder) {
            for (BeanPropertyDefinition definition : bean.get().findProperties()) {
                SettableBeanProperty property = builder.findProperty(definition.getFullName());
                if (property instanceof SetterlessProperty
                        && definition.getMetadata().getMergeInfo() == null) {
                    GetterProperty getter = GetterProperty.of(
                            property, bean.get(), builder.getValueInstantiator(), applicationFillsGetters);
                    if (getter == null) {
                        builder.removeProperty(definition.getFullName());
                    } else {
                        builder.addOrReplaceProperty(getter, true);
                    }
                } else if (property != null
                        && property.getMember() instanceof AnnotatedField field
                        && Modifier.isFinal(field.getModifiers())
                        && !applicationReadsFinalFields
                        && !definition.isExplicitlyIncluded()) {
                    builder.addOrReplaceProperty(new FinalProperty(property), true);
                }
            }
            return builder;
        }

        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
            ValueDeserializer<?> inner = deserializer;
            while (inner.getDelegatee() != null) {
                inner = inner.getDelegatee();
            }
            if (inner instanceof BeanDeserializerBase properties) {
                for (var each = properties.properties(); each.hasNext(); ) {
                    if (each.next() instanceof GetterProperty) {
                        return new GetterFills(deserializer);
                    }
                }
            }
            return deserializer;
        }
    }
}
