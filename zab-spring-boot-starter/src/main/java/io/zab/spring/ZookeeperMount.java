package io.zab.spring;

import static io.zab.embedded.internal.PropertyException.naming;
import static java.util.Objects.requireNonNullElse;

import io.zab.StartException;
import io.zab.ZabException;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.internal.Advice;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.PropertyNames;
import io.zab.embedded.internal.TypedText;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.StringUtils;

/** Builds the {@link ZkServer} from the {@code zab.zookeeper.*} properties. */
final class ZookeeperMount implements OptionalMount {
    private static final Logger LOG = LoggerFactory.getLogger(ZabAutoConfiguration.class);
    private static final String PREFIX = "zab.zookeeper.";
    private static final int NO_PORT = -1;
    private static final int PLAIN_PORT = 2181;
    private static final int TLS_PORT = 2281;
    private static final Duration SESSION_TIMEOUT_MIN = Duration.ofSeconds(4);
    private static final Duration SESSION_TIMEOUT_MAX = Duration.ofSeconds(40);
    private static final Duration STANDALONE_IMPORT_TIMEOUT = Duration.ofMinutes(5);
    /** Spring's form anywhere, or that of Kubernetes or a shell as the whole value, since passwords may have a "$". */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{.*}|^\\$(\\(\\w+\\)|[A-Z_]+)$");

    private final ZkServer server;
    /** How long the start waits for the import, or null without one. */
    private final @Nullable Duration importTimeout;

    /** Serves without secrets at a free port of loopback, so that the beans of a training run can ask for the address. */
    ZookeeperMount() {
        server = ZkServer.builder().bind("127.0.0.1", 0).build();
        importTimeout = null;
    }

    ZookeeperMount(ZabProperties node, @Nullable SslBundles bundles) {
        ZookeeperProperties properties = Objects.requireNonNull(node.zookeeper());
        ZkServerBuilder builder = ZkServer.builder();
        setPorts(builder, properties, bundles);
        setLimits(builder, properties);
        set("four-letter-words", properties.fourLetterWords(), builder::fourLetterWords);
        set(
                "super-digest",
                textOrNull(properties.superDigest()),
                digest -> builder.superDigest(TypedText.value(digest)));
        set("sasl-users", properties.saslUsers(), users -> builder.saslUsers(requireResolved(users)));
        set("kerberos", properties.kerberos(), kerberos -> setKerberos(builder, kerberos));
        set("super-users", properties.superUsers(), builder::superUsers);
        set("require-login", properties.requireLogin(), builder::requireLogin);
        set("audit-log", properties.auditLog(), builder::auditLog);
        String file = textOrNull(properties.importFile());
        importTimeout = file == null ? null : importTimeout(node);
        if (file != null) {
            builder.importTree(TypedText.path(PREFIX + "import-file", file));
        }
        try {
            server = builder.build();
        } catch (IllegalArgumentException e) {
            throw new PropertyException(PREFIX + "require-login is invalid: " + e.getMessage(), e);
        } catch (StartException e) {
            throw new PropertyException(
                    PREFIX + "import-file is invalid: "
                            + Advice.restate(e, Path.of(String.valueOf(file)), PropertyNames::replaceOptions),
                    e);
        }
    }

    ZkServer server() {
        return server;
    }

    @Override
    public void addTo(ZabNodeBuilder node) {
        node.mount(server.mount());
        // A rise is permanent and takes memory, so the default request limit does not ask for one.
        if (server.payloadBytes() > ZkServer.PAYLOAD_BYTES) {
            node.payloadBytesAtLeast(server.payloadBytes());
        }
    }

    @Override
    public void afterStart() throws InterruptedException {
        if (importTimeout == null) {
            return;
        }
        try {
            server.awaitReady(importTimeout);
        } catch (TimeoutException e) {
            throw new PropertyException(
                    PREFIX + "import-file was not imported in " + importTimeout.toMillis() + " ms: " + e.getMessage()
                            + "\nRaise zab.startup-timeout. The next start continues the import",
                    e);
        } catch (ZabException e) {
            throw new PropertyException(PREFIX + "import-file was not imported: " + e.getMessage(), e);
        }
    }

    /** An application that did not wait would keep running after a failed import, although it admits no client. */
    private static Duration importTimeout(ZabProperties node) {
        if (!node.startupTimeout().isZero()) {
            return node.startupTimeout();
        }
        if (node.standalone()) {
            return STANDALONE_IMPORT_TIMEOUT;
        }
        throw new PropertyException(
                PREFIX + "import-file is set, but zab.startup-timeout is not. Set it, such as to 10m,"
                        + " so that the start waits for the import and fails with it");
    }

    private static void setPorts(
            ZkServerBuilder builder, ZookeeperProperties properties, @Nullable SslBundles bundles) {
        String host = requireNonNullElse(textOrNull(properties.bindHost()), "127.0.0.1")
                .transform(TypedText::value);
        ZookeeperProperties.Tls tls = properties.tls();
        // Asking for TLS must not leave a port without it open.
        int plainPort = requireNonNullElse(properties.bindPort(), tls == null ? PLAIN_PORT : NO_PORT);
        if (plainPort != NO_PORT) {
            set("bind-port", plainPort, port -> builder.bind(host, port));
        }
        int tlsPort = tls == null ? NO_PORT : requireNonNullElse(tls.bindPort(), TLS_PORT);
        if (tls != null && tlsPort != NO_PORT) {
            ZkServerBuilder.ClientAuth clientAuth = ZkServerBuilder.ClientAuth.valueOf(
                    requireNonNullElse(tls.clientAuth(), ZookeeperProperties.ClientAuth.NEED)
                            .name());
            Supplier<SSLContext> context = context(textOrNull(tls.bundle()), bundles, clientAuth);
            set("tls.bind-port", tlsPort, port -> builder.bindSecure(host, port, context, clientAuth));
        }
    }

    /** The server asks for the context on its event loop, so a reloaded bundle is converted in advance. */
    private static Supplier<SSLContext> context(
            @Nullable String name, @Nullable SslBundles bundles, ZkServerBuilder.ClientAuth clientAuth) {
        String property = PREFIX + "tls.bundle";
        if (name == null) {
            throw new PropertyException(
                    property + " is missing. Name an SSL bundle, or remove the other zab.zookeeper.tls properties");
        }
        BundleContext source = BundleContext.of(property, name, bundles, clientAuth != ZkServerBuilder.ClientAuth.NONE);
        if (Objects.requireNonNull(bundles).getBundle(name).getOptions().isSpecified()) {
            throw new PropertyException(
                    property + " \"" + name + "\" sets options.ciphers or options.enabled-protocols,"
                            + " which this port cannot apply. Use a bundle without them");
        }
        AtomicReference<SSLContext> current = new AtomicReference<>(source.get());
        bundles.addBundleUpdateHandler(name, _ -> {
            try {
                current.set(source.get());
            } catch (PropertyException e) {
                LOG.error("{}. ZooKeeper clients still get the previous keys", e.getMessage());
            }
        });
        return () -> Objects.requireNonNull(current.get());
    }

    private static ZkServerBuilder setKerberos(ZkServerBuilder builder, ZookeeperProperties.Kerberos kerberos) {
        String principal = textOrNull(kerberos.principal());
        String keytab = textOrNull(kerberos.keytab());
        String rules = textOrNull(kerberos.nameRules());
        if (principal != null && keytab != null) {
            builder.kerberosKeytab(TypedText.value(principal), TypedText.path(PREFIX + "kerberos.keytab", keytab));
        } else if (principal != null || keytab != null || rules != null) {
            throw new IllegalArgumentException("It needs principal and keytab. Set both");
        }
        return rules == null ? builder : builder.kerberosNames(rules, true, true);
    }

    private static void setLimits(ZkServerBuilder builder, ZookeeperProperties properties) {
        naming(
                PREFIX + "session-timeout-min or " + PREFIX + "session-timeout-max",
                () -> builder.sessionTimeouts(
                        requireNonNullElse(properties.sessionTimeoutMin(), SESSION_TIMEOUT_MIN),
                        requireNonNullElse(properties.sessionTimeoutMax(), SESSION_TIMEOUT_MAX)));
        set("connections-per-address-max", properties.connectionsPerAddressMax(), builder::connectionsPerAddressMax);
        set("tree-max", properties.treeMax(), size -> builder.treeBytesMax(size.toBytes()));
        set("client-memory-max", properties.clientMemoryMax(), size -> builder.clientBytesMax(size.toBytes()));
        set(
                "request-max",
                properties.requestMax(),
                size -> builder.requestBytesMax(Math.clamp(size.toBytes(), 0, Integer.MAX_VALUE)));
        set("reap-interval", properties.reapInterval(), builder::reapInterval);
    }

    /** Spring keeps an unresolved placeholder as text, which would be a password that anyone can guess. */
    private static Map<String, String> requireResolved(Map<String, String> passwords) {
        passwords.forEach((user, password) -> {
            if (PLACEHOLDER.matcher(password).find()) {
                throw new IllegalArgumentException("The password of \"" + user
                        + "\" contains a placeholder. Define its value, or choose another password");
            }
            if (!TypedText.value(password).equals(password)) {
                LOG.warn(
                        "{}sasl-users.{} seems to have quotes, spaces or a comment. They are part of the password",
                        PREFIX,
                        user);
            }
        });
        return passwords;
    }

    private static <T> void set(String name, @Nullable T value, Function<T, ZkServerBuilder> setter) {
        if (value != null) {
            naming(PREFIX + name, () -> setter.apply(value));
        }
    }

    /** Manifests often pass an empty value for a property that does not apply. */
    private static @Nullable String textOrNull(@Nullable String value) {
        return StringUtils.hasText(value) ? value : null;
    }
}
