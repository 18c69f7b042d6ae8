package io.zab.spring;

import io.zab.embedded.internal.Values;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps the variables that Kubernetes and Docker set for a service out of zab's properties. Spring would take {@code
 * ZAB_QUEUES_PORT} for a queue, and {@code ZAB_PEERS_1_PORT} for a peer. The environment stays unchanged, because the
 * application's placeholders may use them.
 */
final class ServiceLinks extends AbstractBindHandler {
    private static final ConfigurationPropertyName ZAB = ConfigurationPropertyName.of("zab");

    private final BindHandler parent;
    private final Environment environment;

    ServiceLinks(BindHandler parent, Environment environment) {
        super(parent);
        this.parent = parent;
        this.environment = environment;
    }

    /** Returns a binder for {@code zab.*} names that does not see those variables. */
    static Binder binderWithout(Environment environment) {
        return new Binder(
                StreamSupport.stream(
                                ConfigurationPropertySources.get(environment).spliterator(), false)
                        .map(ServiceLinks::without)
                        .toList(),
                new PropertySourcesPlaceholdersResolver(environment));
    }

    private static ConfigurationPropertySource without(ConfigurationPropertySource source) {
        if (!(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables)) {
            return source;
        }
        Map<String, Object> foreign = new HashMap<>(variables.getSource());
        foreign.entrySet().removeIf(each -> Values.isSetting(each.getKey(), String.valueOf(each.getValue())));
        var links = Variables.relaxed(new SystemEnvironmentPropertySource(variables.getName(), foreign));
        return source.filter(name -> links.getConfigurationProperty(name) == null);
    }

    /** Binds the failed property again without those variables. A {@link BindException} comes from a nested property. */
    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        if (!ZAB.isAncestorOf(name) || error instanceof BindException) {
            return super.onFailure(name, target, context, error);
        }
        var result = binderWithout(environment).bind(name, target, parent);
        return result.isBound() ? result.get() : null;
    }
}
