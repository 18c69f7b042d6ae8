package io.zab.spring.internal.json;

import java.io.Serial;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.StringUtils;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lets a mapper read what was stored with the defaults of Jackson 2 as well as with those of Jackson 3. A message or a
 * setting outlives the mapper that wrote it, and without this it would be refused or lose a field.
 */
final class StoredForms {
    /** A new mapper inspects every class again, and an application may ask for a codec in each request. */
    private static final Map<JsonMapper, JsonMapper> COPIES = new ConcurrentReferenceHashMap<>();

    private StoredForms() {}

    /** Returns a copy of the mapper that also reads those forms, and writes {@link MonthNames}. */
    static JsonMapper addTo(JsonMapper mapper) {
        return COPIES.computeIfAbsent(mapper, StoredForms::copy);
    }

    private static JsonMapper copy(JsonMapper mapper) {
        JsonMapper.Builder copy = mapper.rebuild();
        return copy.enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .annotationIntrospector(
                        new AnnotationIntrospectorPair(copy.annotationIntrospector(), new LowerCaseNames()))
                .addHandler(new EnumTexts())
                .addModule(MonthNames.MODULE)
                .build();
    }

    /** Jackson 2 writes a constant's name, and Jackson 3 its {@code toString()}. */
    private static final class EnumTexts extends DeserializationProblemHandler {
        @Override
        public Object handleWeirdStringValue(
                DeserializationContext context, Class<?> type, String text, String failure) {
            return constant(type, text);
        }

        @Override
        public Object handleWeirdKey(DeserializationContext context, Class<?> type, String text, String failure) {
            return constant(type, text);
        }

        private static Object constant(Class<?> type, String text) {
            return Stream.ofNullable(type.getEnumConstants())
                    .<Object>flatMap(Stream::of)
                    .filter(each -> ((Enum<?>) each).name().equals(text)
                            || each.toString().equals(text))
                    .findFirst()
                    .orElse(NOT_HANDLED);
        }
    }

    /** Jackson 2 writes all leading capitals of a getter in lower case, so {@code getETag()} gives "etag". */
    private static final class LowerCaseNames extends NopAnnotationIntrospector {
        @Serial
        private static final long serialVersionUID = 1;

        private static final Pattern CAPITALS = Pattern.compile("(\\p{Lu}{2,})(.*)");

        @Override
        public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated member) {
            Matcher name = CAPITALS.matcher(
                    switch (member) {
                        case AnnotatedMethod setter -> setter.getName().replaceFirst("^set", "");
                        case AnnotatedField field -> StringUtils.capitalize(field.getName());
                        default -> "";
                    });
            return name.matches()
                    ? List.of(PropertyName.construct(name.group(1).toLowerCase(Locale.ROOT) + name.group(2)))
                    : null;
        }
    }
}
