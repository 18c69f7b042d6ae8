package io.zab.spring;

import io.zab.ZabNode;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.NodeSettings;
import io.zab.embedded.internal.OneRelease;
import io.zab.embedded.internal.TransportSettings;
import io.zab.embedded.internal.Values;
import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** Fills the node's settings from the properties that Spring has bound. */
final class NodeOptions {
    static final String ZOOKEEPER_REMEDY =
            Key.ZK_ENABLED + "=true, which cannot be turned off once the cluster has used it";

    private static final Logger LOG = LoggerFactory.getLogger(ZabAutoConfiguration.class);

    private NodeOptions() {}

    static Values values(ZabProperties properties) {
        return values(properties, new Binder(List.of()));
    }

    /** Also looks for the rest of a wrapped peer list, and for a byte order mark. Their names start with no letter. */
    static Values values(ZabProperties properties, ConfigurableEnvironment environment) {
        Values values = values(properties, Binder.get(environment));
        Variables.check(environment, values);
        for (var source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                Stream.of(listed.getPropertyNames())
                        .filter(name -> name.matches("[^a-zA-Z].*"))
                        .forEach(name -> values.inspectForeign(name, String.valueOf(listed.getProperty(name))));
            }
        }
        return values;
    }

    static Values values(ZabProperties properties, Binder source) {
        OneRelease.require();
        Values values = new Values(Launcher.SPRING);
        copy("zab", properties, values);
        requireUnits(source, values);
        source.bind("spring.application.name", String.class).ifBound(name -> values.setDefault(Key.APPLICATION, name));
        if (properties.standalone()) {
            values.setDefault(Key.DATA_DIR, "zab-data");
        }
        return values;
    }

    static NodeSettings settings(
            Values values, @Nullable Transport bean, @Nullable SslBundles bundles, boolean inMemory) {
        if (bean != null
                || values.flag(Key.STANDALONE, false)
                || values.has(Key.TLS_BUNDLE)
                || values.has(Key.TLS_SHARED_KEY)) {
            // An application may fill its bundle or shared key from its own variable, such as ZAB_TLS_KEY.
            TransportSettings.PEM_FILES.stream().filter(values::has).forEach(key -> {
                LOG.warn("Ignoring {}: the node has a bundle, a shared key or a Transport bean, or is standalone", key);
                values.set(key, "");
            });
        }
        NodeSettings settings = new NodeSettings(
                values,
                ZabNode.builder(),
                new TransportSettings(
                        NettyTransport.builder(), bean, name -> Tls.context(BundleContext.of(name, bundles))),
                inMemory);
        settings.builder()
                .settingNames(phrase ->
                        values.replaceOptions(phrase).replace("mount(...) for \"zookeeper\"", ZOOKEEPER_REMEDY));
        return settings;
    }

    /** Binds the properties again, because only their text shows that Spring has assumed milliseconds or bytes. */
    private static void requireUnits(Binder source, Values values) {
        source.bind("zab", Bindable.of(ZabProperties.class), new BindHandler() {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                if (result instanceof Duration || result instanceof DataSize) {
                    String text = String.valueOf(
                            source.bind(name, Bindable.of(Object.class)).orElse(""));
                    values.lacksUnit(name.toString(), StringUtils.trimAllWhitespace(text), result instanceof DataSize);
                }
                return result;
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) {
                // The first binding has succeeded, with the application's own converters.
                return null;
            }
        });
    }

    /** A size is passed in bytes, because its own text has the digits of the default locale. */
    private static void copy(String name, @Nullable Object value, Values values) {
        if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                ReflectionUtils.makeAccessible(accessor);
                copy(name + "." + component.getName(), ReflectionUtils.invokeMethod(accessor, value), values);
            }
        } else if (value instanceof DataSize size) {
            copy(name, size.toBytes() + "B", values);
        } else if (value != null) {
            values.set(
                    Objects.requireNonNull(Key.named(name), name),
                    value instanceof List<?> list
                            ? StringUtils.collectionToCommaDelimitedString(list)
                            : value.toString());
        }
    }
}
