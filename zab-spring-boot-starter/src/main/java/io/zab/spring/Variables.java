package io.zab.spring;

import io.zab.embedded.internal.Values;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Checks the environment variables and system properties, which Spring Boot's check for unknown properties skips. */
final class Variables {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}$]+)");

    private Variables() {}

    static Stream<PropertySource<?>> sources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> source.getName().matches("system(Environment|Properties)"));
    }

    /** Reports each name that is near one of zab's keys, but that neither the binding nor a property's value reads. */
    static void check(ConfigurableEnvironment environment, Values values) {
        sources(environment).forEach(source -> {
            if (source instanceof MapPropertySource listed) {
                check(listed, environment, values);
            }
        });
    }

    private static void check(MapPropertySource source, ConfigurableEnvironment environment, Values values) {
        Set<ConfigurationPropertyName> read = propertiesRead(source, environment);
        Map<ConfigurationPropertyName, String> texts = new HashMap<>();
        new TreeMap<>(source.getSource()).forEach((name, value) -> {
            String text = String.valueOf(value);
            if (!Values.isSetting(name, text)) {
                return;
            }
            MapPropertySource alone = source instanceof SystemEnvironmentPropertySource
                    ? new SystemEnvironmentPropertySource(source.getName(), Map.of(name, text))
                    : new MapPropertySource(source.getName(), Map.of(name, text));
            ConfigurationPropertySource relaxed = relaxed(alone);
            ConfigurationPropertyName property = read.stream()
                    .filter(each -> relaxed.getConfigurationProperty(each) != null)
                    .findFirst()
                    .orElse(null);
            if (property == null) {
                if (!fillsProperty(alone, environment)) {
                    values.reportUnapplied(name, text);
                }
            } else if (!texts.computeIfAbsent(property, _ -> text).equals(text)) {
                values.report(property + " is set twice, also as " + name + ". Remove one of the spellings");
            }
        });
    }

    /** Returns whether a property takes its value from the variable, as {@code zab.cluster=${ZAB_CLUSTER_NAME}} does. */
    private static boolean fillsProperty(PropertySource<?> variable, ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                        ? Stream.of(listed.getPropertyNames()).map(listed::getProperty)
                        : Stream.empty())
                .flatMap(value -> PLACEHOLDER.matcher(String.valueOf(value)).results())
                .anyMatch(placeholder -> resolves(placeholder.group(1), variable));
    }

    private static boolean resolves(String placeholder, PropertySource<?> source) {
        ConfigurationPropertyName canonical = ConfigurationPropertyName.ofIfValid(placeholder);
        return source.containsProperty(placeholder)
                || (canonical != null && relaxed(source).getConfigurationProperty(canonical) != null);
    }

    /**
     * Returns the properties that Spring looks up if nothing overrides this source. Only the binder knows them, because
     * the spellings that it accepts depend on the keys of maps and on the other sources.
     */
    private static Set<ConfigurationPropertyName> propertiesRead(
            PropertySource<?> source, ConfigurableEnvironment environment) {
        List<ConfigurationPropertySource> sources = Stream.concat(
                        Stream.of(relaxed(source)),
                        StreamSupport.stream(
                                ConfigurationPropertySources.get(environment).spliterator(), false))
                .toList();
        Set<ConfigurationPropertyName> read = new LinkedHashSet<>();
        new Binder(sources).bind("zab", Bindable.of(ZabProperties.class), new BindHandler() {
            @Override
            public <T> Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                Class<?> type = target.getType().toClass();
                if (!type.isRecord() && type != Map.class) {
                    read.add(name);
                }
                return target;
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) {
                // The application's own binding has checked the values.
                return null;
            }
        });
        return read;
    }

    static ConfigurationPropertySource relaxed(PropertySource<?> source) {
        return Objects.requireNonNull(ConfigurationPropertySource.from(source));
    }
}
