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
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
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

/** The TLS of the {@code ssl.*} or {@code ssl.quorum.*} keys. One thread reloads, and any may get the context. */
final class TlsStores implements Supplier<SSLContext> {
    /** The keys that {@link #forClients} reads. */
    static final String KEYS =
            "ssl\\.((key|trust|server\\.trust)Store\\.(location|password|passwordPath|type)|clientAuth|protocol|enabledProtocols|ciphersuites)";

    private static final List<String> TLS_13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
    /** These have forward secrecy, and every version of ZooKeeper offers them. */
    private static final String TLS_12_DEFAULT_SUITES = "TLS_ECDHE_(ECDSA|RSA)_WITH_AES_(128|256)_(GCM|CBC)_.*";

    private static final Logger LOG = LoggerFactory.getLogger("io.zab.server.zookeeper.ClientTls");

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
                String text = TextFiles.read(passwordPath.name(), passwordPath.path());
                TextFiles.requireDecoded("The password in " + passwordPath.name(), text);
                return text.replaceFirst("\\R\\z", "");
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
            } catch (IOException _) {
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
    private volatile List<Certificate> own = List.of();
    private String version;
    private String lastError = "";

    private TlsStores(
            Store keys, @Nullable Store trust, ClientAuth clientAuth, List<String> protocols, List<String> ciphers) {
        this.keys = keys;
        this.trust = trust;
        this.clientAuth = clientAuth;
        this.protocols = protocols;
        this.ciphers = ciphers;
        version = version();
        context = load();
    }

    /** Reads {@code ssl.*}, which the key {@code cause} needs. */
    static TlsStores forClients(String cause, Settings settings, List<String> warnings) {
        Store keys = Store.of(settings, "ssl.keyStore");
        if (keys == null) {
            throw ZooConfig.invalid(cause + " needs ssl.keyStore.location. Set it, or remove " + cause);
        }
        Store common = Store.of(settings, "ssl.trustStore");
        Store forServer = Store.of(settings, "ssl.server.trustStore");
        Store trust = forServer != null ? forServer : common;
        ClientAuth clientAuth = clientAuth(settings.nonEmpty("ssl.clientAuth"));
        // The JVM's authorities would admit anyone with a public certificate.
        if (trust == null && clientAuth != ClientAuth.NONE) {
            throw ZooConfig.invalid(
                    cause
                            + " needs ssl.trustStore.location to check the clients' certificates. Set it, or set ssl.clientAuth=none");
        }
        SSLParameters supported = newContext().getSupportedSSLParameters();
        List<String> ofProtocol = protocols(settings.nonEmpty("ssl.protocol"));
        List<String> enabled = choose(settings.nonEmpty("ssl.enabledProtocols"), supported.getProtocols(), warnings);
        List<String> protocols = enabled.isEmpty() ? ofProtocol : enabled;
        Setting suites = settings.nonEmpty("ssl.ciphersuites");
        List<String> ciphers = choose(suites, supported.getCipherSuites(), warnings);
        if (protocols.isEmpty()) {
            warnings.add("clients may use TLS 1.2."
                    + " Set ssl.protocol=TLSv1.3 to refuse it, or ssl.enabledProtocols=TLSv1.3,TLSv1.2 to keep it");
        } else if (suites == null) {
            ciphers = Arrays.stream(supported.getCipherSuites())
                    .filter(suite -> TLS_13_SUITES.contains(suite) || suite.matches(TLS_12_DEFAULT_SUITES))
                    .toList();
        } else if (protocols.equals(List.of("TLSv1.3")) && Collections.disjoint(ciphers, TLS_13_SUITES)) {
            throw suites.invalid("no client could connect with TLS 1.3. Add any of " + String.join(",", TLS_13_SUITES)
                    + ", or set ssl.enabledProtocols=TLSv1.2");
        }
        return new TlsStores(keys, trust, clientAuth, protocols, ciphers);
    }

    /** Reads {@code ssl.quorum.*}. The transport always uses mutual TLS 1.3. */
    static TlsStores forPeers(Settings settings, List<String> warnings) {
        Store keys = Store.of(settings, "ssl.quorum.keyStore");
        Store trust = Store.of(settings, "ssl.quorum.trustStore");
        if (keys == null || trust == null) {
            throw ZooConfig.invalid(
                    "TLS between nodes needs ssl.quorum.keyStore.location and ssl.quorum.trustStore.location. Set both");
        }
        for (Setting setting : settings.matching("ssl\\.quorum\\.(protocol|enabledProtocols|clientAuth)")) {
            if (!setting.value().matches("(?i)need|TLS|.*TLSv1\\.3.*|")) {
                warnings.add(setting.name() + " has no effect: the links between nodes always use mutual TLS 1.3");
            }
        }
        return new TlsStores(
                keys, trust, ClientAuth.NEED, List.of(), peerCiphers(settings.nonEmpty("ssl.quorum.ciphersuites")));
    }

    /** If the list has only suites of TLS 1.2, each stands for the suite of TLS 1.3 with the same cipher and hash. */
    private static List<String> peerCiphers(@Nullable Setting setting) {
        if (setting == null) {
            return List.of();
        }
        boolean onlyOlder = Collections.disjoint(TLS_13_SUITES, setting.items());
        List<String> chosen = setting.items().stream()
                .map(suite -> onlyOlder ? suite.replaceFirst(".*_WITH_", "TLS_") : suite)
                .filter(TLS_13_SUITES::contains)
                .distinct()
                .toList();
        if (chosen.isEmpty()) {
            throw setting.invalid("the links between nodes use TLS 1.3. Add any of " + String.join(",", TLS_13_SUITES));
        }
        return chosen;
    }

    private static ClientAuth clientAuth(@Nullable Setting setting) {
        if (setting != null && !setting.value().matches("(?i)none|want|need")) {
            throw setting.invalid("use none, want or need");
        }
        return setting == null
                ? ClientAuth.NEED
                : ClientAuth.valueOf(setting.value().toUpperCase(Locale.ROOT));
    }

    /** As in ZooKeeper, the key names the only version. */
    private static List<String> protocols(@Nullable Setting setting) {
        if (setting != null && !setting.value().matches("TLS|TLSv1\\.[23]")) {
            throw setting.invalid("use TLSv1.2 or TLSv1.3");
        }
        return setting == null || setting.value().equals("TLS") ? List.of() : List.of(setting.value());
    }

    private static SSLContext newContext() {
        try {
            SSLContext empty = SSLContext.getInstance("TLS");
            empty.init(new KeyManager[0], new TrustManager[0], null);
            return empty;
        } catch (GeneralSecurityException e) {
            throw ZooConfig.invalid("This Java runtime lacks TLS: " + e + ". Check its security providers");
        }
    }

    private static List<String> choose(@Nullable Setting setting, String[] supported, List<String> warnings) {
        if (setting == null) {
            return List.of();
        }
        List<String> chosen = new ArrayList<>(setting.items());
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

    boolean isOwn(Certificate certificate) {
        return own.contains(certificate);
    }

    List<String> ownNames() {
        return own.stream()
                .flatMap(certificate -> PeerHosts.namesOf((X509Certificate) certificate).stream())
                .toList();
    }

    /** Loads the stores if a file has changed, and throws for as long as they are unusable. */
    SSLContext current() {
        String seen = version();
        if (!seen.equals(version)) {
            context = load();
            version = seen;
            LOG.info("reloaded the keys of {}", keys.location().name());
        }
        return context;
    }

    /** Like {@link #current}, but logs a failure. Unusable files leave the previous keys in use. */
    void reload() {
        try {
            var _ = current();
            lastError = "";
        } catch (RuntimeException e) {
            if (!lastError.equals(e.toString())) {
                lastError = e.toString();
                LOG.warn("{}. The previous keys stay in use", e.getMessage());
            }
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
            List<Certificate> certificates = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    certificates.add(store.getCertificate(alias));
                }
            }
            if (certificates.isEmpty()) {
                throw keys.unusable("it holds no private key");
            }
            KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
            factory.init(store, secret.toCharArray());
            SSLContext loaded = SSLContext.getInstance("TLS");
            loaded.init(factory.getKeyManagers(), trustManagers, null);
            own = certificates;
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
