package io.zab.server.zookeeper;

import io.zab.server.program.CommandFailed;
import io.zab.server.zookeeper.Settings.Setting;
import io.zab.zookeeper.ZkServerBuilder.ClientAuth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.zookeeper.common.X509Util;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of {@code secureClientPort}, from the {@code ssl.*} keys. One thread reloads, and any may get the context. */
final class ClientTls implements Supplier<SSLContext> {
    /** The keys that this class reads. */
    static final String KEYS =
            "ssl\\.((key|trust)Store\\.(location|password|passwordPath|type)|clientAuth|protocol|enabledProtocols|ciphersuites)";

    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    /** A key store or trust store. ZooKeeper's own classes read it, so every file that worked there works here. */
    private record Store(
            Setting location,
            @Nullable Setting type,
            @Nullable Setting password,
            @Nullable Setting passwordPath) {
        static @Nullable Store of(Settings settings, String prefix) {
            Setting location = settings.nonEmpty(prefix + ".location");
            Setting type = settings.nonEmpty(prefix + ".type");
            Setting password = settings.get(prefix + ".password");
            Setting passwordPath = settings.nonEmpty(prefix + ".passwordPath");
            if (type != null && !type.value().matches("(?i)JKS|PKCS12|PEM")) {
                throw type.invalid("use JKS, PKCS12 or PEM");
            }
            return location == null ? null : new Store(location, type, password, passwordPath);
        }

        String secret() {
            if (passwordPath != null) {
                return TextFiles.read(passwordPath.name(), passwordPath.path()).replaceFirst("\\R\\z", "");
            }
            return password == null ? "" : password.raw().trim();
        }

        /** The JDK reads JKS and PKCS12 with either type. */
        String format() {
            if (type != null) {
                return type.value();
            }
            return location.value().matches("(?i).*\\.(pem|crt|cer|key)") ? "PEM" : "PKCS12";
        }

        /** Returns a text that changes when one of the files is replaced. */
        String version() {
            return stamp(location) + (passwordPath == null ? "" : stamp(passwordPath));
        }

        private static String stamp(Setting file) {
            try {
                BasicFileAttributes seen = Files.readAttributes(file.path(), BasicFileAttributes.class);
                return seen.fileKey() + " " + seen.lastModifiedTime() + " " + seen.size();
            } catch (IOException e) {
                return "unreadable";
            }
        }

        CommandFailed unusable(String reason) {
            return location.invalid("it cannot be used: " + reason + ". Check the file, its type and its password");
        }
    }

    private final Store keys;
    private final @Nullable Store trust;
    private final ClientAuth clientAuth;
    private final List<String> protocols;
    private final List<String> ciphers;
    private volatile SSLContext context;
    private String version;

    ClientTls(Settings settings, List<String> warnings) {
        Store keyStore = Store.of(settings, "ssl.keyStore");
        if (keyStore == null) {
            throw ZooConfig.invalid("secureClientPort needs ssl.keyStore.location. Set it, or remove the port");
        }
        keys = keyStore;
        trust = Store.of(settings, "ssl.trustStore");
        clientAuth = clientAuth(settings.nonEmpty("ssl.clientAuth"));
        // The JVM's authorities would admit anyone with a public certificate.
        if (trust == null && clientAuth != ClientAuth.NONE) {
            throw ZooConfig.invalid(
                    "secureClientPort needs ssl.trustStore.location to check the clients' certificates. Set it, or set ssl.clientAuth=none");
        }
        SSLParameters supported = newContext("TLS").getSupportedSSLParameters();
        List<String> ofProtocol = protocols(settings.nonEmpty("ssl.protocol"));
        List<String> enabled = choose(settings.nonEmpty("ssl.enabledProtocols"), supported.getProtocols(), warnings);
        protocols = enabled.isEmpty() ? ofProtocol : enabled;
        ciphers = choose(settings.nonEmpty("ssl.ciphersuites"), supported.getCipherSuites(), warnings);
        version = version();
        context = load();
    }

    private static ClientAuth clientAuth(@Nullable Setting setting) {
        if (setting != null && !setting.value().matches("(?i)none|want|need")) {
            throw setting.invalid("use none, want or need");
        }
        return setting == null
                ? ClientAuth.NEED
                : ClientAuth.valueOf(setting.value().toUpperCase(Locale.ROOT));
    }

    /** As in ZooKeeper, the key names the highest version. */
    private static List<String> protocols(@Nullable Setting setting) {
        if (setting != null && !setting.value().matches("TLS|TLSv1\\.[23]")) {
            throw setting.invalid("use TLSv1.2 or TLSv1.3");
        }
        return setting == null
                ? List.of()
                : List.of(newContext(setting.value()).getDefaultSSLParameters().getProtocols());
    }

    private static SSLContext newContext(String protocol) {
        try {
            SSLContext empty = SSLContext.getInstance(protocol);
            empty.init(new KeyManager[0], new TrustManager[0], null);
            return empty;
        } catch (GeneralSecurityException e) {
            throw ZooConfig.invalid(
                    "This Java runtime lacks " + protocol + ": " + e + ". Check its security providers");
        }
    }

    private static List<String> choose(@Nullable Setting setting, String[] supported, List<String> warnings) {
        if (setting == null) {
            return List.of();
        }
        List<String> chosen = new ArrayList<>(List.of(setting.value().split("[,\\s]+", -1)));
        chosen.remove("");
        if (chosen.retainAll(Arrays.asList(supported))) {
            warnings.add("this Java runtime supports only these of " + setting.name() + ": " + chosen);
        }
        if (chosen.isEmpty()) {
            throw setting.invalid("this Java runtime supports none of them. Use any of " + String.join(",", supported));
        }
        return List.copyOf(chosen);
    }

    ClientAuth clientAuth() {
        return clientAuth;
    }

    @Override
    public SSLContext get() {
        return context;
    }

    /** Loads the stores if a file has changed. Unusable files leave the previous keys in use. */
    void reload() {
        try {
            String current = version();
            if (!current.equals(version)) {
                version = current;
                context = load();
                LOG.info("reloaded the keys of secureClientPort");
            }
        } catch (RuntimeException e) {
            LOG.warn("{}. The previous keys stay in use", e.getMessage());
        }
    }

    private String version() {
        return keys.version() + (trust == null ? "" : trust.version());
    }

    private SSLContext load() {
        TrustManager[] trustManagers = trust == null ? null : trustManagers(trust);
        try {
            String secret = keys.secret();
            KeyStore store = X509Util.loadKeyStore(existing(keys), secret, keys.format());
            boolean hasKey = false;
            for (String alias : Collections.list(store.aliases())) {
                hasKey |= store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class);
            }
            if (!hasKey) {
                throw keys.unusable("it holds no private key");
            }
            KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
            factory.init(store, secret.toCharArray());
            SSLContext loaded = SSLContext.getInstance("TLS");
            loaded.init(factory.getKeyManagers(), trustManagers, null);
            return new RestrictedContext(loaded, protocols, ciphers);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw keys.unusable(TextFiles.reason(e));
        }
    }

    private static TrustManager[] trustManagers(Store trust) {
        try {
            KeyStore store = X509Util.loadTrustStore(existing(trust), trust.secret(), trust.format());
            if (store.size() == 0) {
                throw trust.unusable("it holds no certificate");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw trust.unusable(TextFiles.reason(e));
        }
    }

    private static String existing(Store store) throws IOException {
        Path file = store.location().path();
        return file.toRealPath().toString();
    }
}
