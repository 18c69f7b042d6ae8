package io.zab.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** Finds the names that an application's placeholders use, in its properties and in the annotations of its beans. */
final class Placeholders {
    private static final Pattern NAME = Pattern.compile("\\$\\{([^:}$]+)");

    private Placeholders() {}

    static Set<String> in(ConfigurableEnvironment environment, ListableBeanFactory beans) {
        List<String> texts = new ArrayList<>();
        for (var source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                Stream.of(listed.getPropertyNames())
                        .forEach(name -> texts.add(String.valueOf(listed.getProperty(name))));
            }
        }
        for (String bean : beans.getBeanDefinitionNames()) {
            for (Class<?> type = beans.getType(bean, false); type != null; type = type.getSuperclass()) {
                annotationsIn(type).forEach(texts::add);
            }
        }
        Set<String> names = new HashSet<>();
        texts.forEach(text -> NAME.matcher(text).results().forEach(match -> names.add(match.group(1))));
        return names;
    }

    private static List<String> annotationsIn(Class<?> type) {
        try {
            List<AnnotatedElement> elements = new ArrayList<>(List.of(type.getDeclaredFields()));
            elements.add(type);
            Stream.<Executable[]>of(type.getDeclaredConstructors(), type.getDeclaredMethods())
                    .flatMap(Stream::of)
                    .forEach(member -> {
                        elements.add(member);
                        elements.addAll(List.of(member.getParameters()));
                    });
            return elements.stream()
                    .flatMap(element -> Stream.of(element.getAnnotations()))
                    .map(Object::toString)
                    .toList();
        } catch (LinkageError e) {
            // The class refers to an optional dependency that is absent.
            return List.of();
        }
    }
}
