package io.zab.spring;

import io.zab.embedded.internal.Values;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Finds the environment variables and system properties that look like {@code zab.*} properties but match none.
 *
 * <p>Spring Boot's check for unknown properties skips these two sources. They cannot fail the start, because the
 * platform adds names of its own: Kubernetes sets {@code ZAB_PORT} for a service named {@code zab}.
 */
final class IgnoredVariables {
    /** An entry of a map. Spring Boot does not bind one from {@code ZAB_ZOOKEEPER_SASL_USERS_ALICE}. */
    private static final String SASL_USER = "(?i)zab[._]zookeeper[._]sasl-?users[._\\[].+";

    private static final String QUEUE_BOUND = "(?i)zab[._]queues[._\\[].+[._]max-?(messages|bytes|keys)";

    private IgnoredVariables() {}

    /** Returns their names in alphabetical order. */
    static List<String> in(ConfigurableEnvironment environment) {
        Set<String> known = propertyNames("zab", ZabProperties.class).collect(Collectors.toSet());
        return Stream.of(environment.getSystemEnvironment(), environment.getSystemProperties())
                .map(Map::keySet)
                .flatMap(Set::stream)
                .filter(name -> Values.isSetting(name, "") && !known.contains(letters(name)))
                .filter(name -> !name.matches(SASL_USER) && !name.matches(QUEUE_BOUND))
                .sorted()
                .toList();
    }

    private static Stream<String> propertyNames(String prefix, Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        return components == null
                ? Stream.of(letters(prefix))
                : Arrays.stream(components).flatMap(each -> propertyNames(prefix + each.getName(), each.getType()));
    }

    /** Drops separators and list indices, which relaxed binding allows in several forms. */
    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
    }
}
