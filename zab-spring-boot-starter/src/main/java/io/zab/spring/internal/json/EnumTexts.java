package io.zab.spring.internal.json;

import java.io.Serial;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/**
 * Reads an enum's constant by its name, which Jackson 2 writes, and by its {@code toString()}, which Jackson 3 writes. A
 * text that several constants share stands for none of them, so such an enum is written by its names.
 */
final class EnumTexts extends NopAnnotationIntrospector {
    @Serial
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable String[] findEnumValues(
            MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, @Nullable String[] names) {
        boolean renamed = config.getEnumNamingStrategy() != null || type.hasAnnotation(EnumNaming.class);
        if (!renamed && texts(constants).stream().distinct().count() < constants.length) {
            Arrays.setAll(names, i -> Objects.requireNonNullElse(names[i], constants[i].name()));
        }
        return names;
    }

    /** Jackson prefers a constant's own text to an alias, and an alias to the default for unknown constants. */
    @Override
    public void findEnumAliases(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
        List<String> texts = texts(constants);
        Arrays.setAll(
                aliases,
                i -> Stream.concat(
                                Stream.ofNullable(aliases[i]).flatMap(Stream::of),
                                Collections.frequency(texts, texts.get(i)) == 1
                                        ? Stream.of(constants[i].name(), texts.get(i))
                                        : Stream.of(constants[i].name()))
                        .toArray(String[]::new));
    }

    private static List<String> texts(Enum<?>[] constants) {
        return Stream.of(constants).map(each -> "" + each).toList();
    }
}
