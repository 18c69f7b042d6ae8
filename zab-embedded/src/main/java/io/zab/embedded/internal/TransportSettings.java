package io.zab.embedded.internal;

import static io.zab.embedded.internal.ZabLog.LOG;

import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies {@code zab.transport.*} and {@code zab.tls.*} to the TCP transport. */
public final class TransportSettings {
    /** The alternative ways to give the TLS keys. */
    static final List<Key> KEY_SOURCES = List.of(Key.TLS_SHARED_KEY, Key.TLS_BUNDLE, Key.TLS_CERT);

    public static final List<Key> PEM_FILES = List.of(Key.TLS_CERT, Key.TLS_KEY, Key.TLS_CA);

    private final NettyTransport.Builder builder;
    private final @Nullable Transport bean;
    private final @Nullable Function<String, Tls> bundles;

    public TransportSettings(NettyTransport.Builder builder) {
        this(builder, null, null);
    }

    /** Also takes Spring's SSL bundles by name, and the application's own transport if it has one. */
    public TransportSettings(
            NettyTransport.Builder builder, @Nullable Transport bean, @Nullable Function<String, Tls> bundles) {
        this.builder = builder;
        this.bean = bean;
        this.bundles = bundles;
    }

    void read(Values values) {
        if (bean == null) {
            // In Spring, an empty host means loopback. Taking it as unset would open the port to the network.
            boolean keepsEmpty = values.launcher() == Launcher.SPRING;
            values.apply(Key.BIND_HOST, keepsEmpty ? values::textOrEmpty : values::text, builder::bindHost);
            values.apply(Key.BIND_PORT, values::integer, builder::bindPort);
            values.apply(Key.THREADS, values::integer, builder::threads);
            values.apply(Key.QUEUE_MAX, values::bytes, builder::queueBytesMax);
        }
        if (values.flag(Key.TLS_ENABLED, true)) {
            readKeys(values);
        } else if (bean == null) {
            warnOfUnusedKeys(values);
        }
    }

    /** Logs the keys and certificates that {@code zab.tls.enabled=false} leaves without effect. */
    static void warnOfUnusedKeys(Values values) {
        List<Key> unused = Stream.concat(KEY_SOURCES.stream(), PEM_FILES.stream())
                .distinct()
                .filter(values::has)
                .toList();
        if (!unused.isEmpty()) {
            LOG.warn(
                    "Ignoring {}, because {} is false. The links are plaintext, without authentication of the other end{}",
                    unused.stream().map(Key::toString).collect(Collectors.joining(", ")),
                    Key.TLS_ENABLED,
                    values.launcher() == Launcher.ZOOKEEPER ? ", unless zoo.cfg sets sslQuorum" : "");
        }
    }

    /** Requires an explicit choice, so that a forgotten key never results in plaintext links. */
    private void readKeys(Values values) {
        List<Key> sources = KEY_SOURCES.stream().filter(values::has).toList();
        builder.allowPlaintext(values.flag(Key.TLS_ALLOW_PLAINTEXT, false));
        if (bean != null) {
            sources.forEach(key -> values.report(
                    key + " cannot apply to the application's own Transport bean. Remove the property, or set "
                            + Key.TLS_ENABLED + "=false"));
        } else if (PEM_FILES.stream().anyMatch(values::has)) {
            readPemFiles(values);
        } else if (sources.isEmpty()) {
            values.report(Key.TLS_SHARED_KEY + (bundles == null ? "" : " or " + Key.TLS_BUNDLE)
                    + " is missing. Set it or " + Key.TLS_CERT + ", or set " + Key.TLS_ENABLED
                    + "=false for links that are neither encrypted nor authenticated");
        } else if (sources.size() > 1) {
            values.report(sources.get(0) + " and " + sources.get(1) + " are both set. Use only one of them");
        } else {
            values.apply(Key.TLS_SHARED_KEY, values::path, file -> builder.tls(Tls.sharedKey(file)));
            values.text(Key.TLS_BUNDLE)
                    .ifPresent(
                            name -> builder.tls(Objects.requireNonNull(bundles).apply(name)));
        }
    }

    private void readPemFiles(Values values) {
        String all = Key.TLS_CERT + ", " + Key.TLS_KEY + " and " + Key.TLS_CA;
        if (values.has(Key.TLS_SHARED_KEY)) {
            values.report(
                    Key.TLS_SHARED_KEY + " cannot be combined with " + all + "; use a shared key or certificates");
            return;
        }
        PEM_FILES.stream()
                .filter(key -> !values.has(key))
                .forEach(key -> values.report(key + " is missing; give " + all + " together"));
        List<Path> files =
                PEM_FILES.stream().flatMap(key -> values.path(key).stream()).toList();
        if (files.size() == PEM_FILES.size()) {
            builder.tls(Tls.pem(files.get(0), files.get(1), files.get(2)));
        }
    }

    Transport open() {
        return bean != null ? bean : builder.build();
    }
}
