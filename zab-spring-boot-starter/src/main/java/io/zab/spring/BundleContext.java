package io.zab.spring;

import io.zab.embedded.internal.PropertyException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Supplies the context of an SSL bundle, and a new one after Spring Boot has reloaded the bundle.
 *
 * <p>The context is built when the transport polls. If an update is unusable, the transport reports the error and keeps
 * its keys, and the bundle's other users still receive the update.
 */
final class BundleContext implements Supplier<SSLContext> {
    private final String property;
    private final String name;
    private final boolean needsKeys;
    private final boolean checksCertificates;
    private SslBundle bundle;
    private @Nullable SSLContext context;

    private BundleContext(
            String property, String name, SslBundle bundle, boolean needsKeys, boolean checksCertificates) {
        this.property = property;
        this.name = name;
        this.needsKeys = needsKeys;
        this.checksCertificates = checksCertificates;
        this.bundle = bundle;
    }

    /** Returns the context of the links between nodes. */
    static BundleContext of(String name, @Nullable SslBundles bundles) {
        return of("zab.tls.bundle", name, bundles, true);
    }

    /** Returns the context of a client. It needs no keystore, because a token authenticates it. */
    static BundleContext ofClient(String name, @Nullable SslBundles bundles) {
        return of("zab.tls.bundle", name, bundles, false, true);
    }

    /** Returns the context of the bundle that {@code property} names. It needs a truststore if it checks certificates. */
    static BundleContext of(String property, String name, @Nullable SslBundles bundles, boolean checksCertificates) {
        return of(property, name, bundles, true, checksCertificates);
    }

    private static BundleContext of(
            String property, String name, @Nullable SslBundles bundles, boolean needsKeys, boolean checksCertificates) {
        List<String> defined = bundles == null ? List.of() : bundles.getBundleNames();
        if (bundles == null || !defined.contains(name)) {
            throw new PropertyException(property + " is \"" + name + "\", but the SSL bundles are " + defined
                    + ". Define it under spring.ssl.bundle");
        }
        BundleContext source =
                new BundleContext(property, name, bundles.getBundle(name), needsKeys, checksCertificates);
        bundles.addBundleUpdateHandler(name, source::update);
        var _ = source.get(); // Fails the start before the data directory is opened.
        return source;
    }

    private synchronized void update(SslBundle updated) {
        bundle = updated;
        context = null;
    }

    @Override
    public synchronized SSLContext get() {
        if (context == null) {
            context = create();
        }
        return context;
    }

    private SSLContext create() {
        try {
            KeyStore keys = bundle.getStores().getKeyStore();
            if (needsKeys && keys == null) {
                throw new IllegalStateException("it has no keystore. Add this node's certificate and private key");
            }
            // Spring Boot would fall back to the JVM's trust store, and so admit certificates of any public CA.
            if (checksCertificates && bundle.getStores().getTrustStore() == null) {
                throw new IllegalStateException("it has no truststore. Add the certificate of the CA to trust");
            }
            // Java ignores the certificates that OpenSSL has put into a PKCS#12 file without a key.
            if (!needsKeys
                    && Objects.requireNonNull(bundle.getStores().getTrustStore())
                                    .size()
                            == 0) {
                throw new IllegalStateException(
                        "its truststore has no certificate that Java trusts. Check its password,"
                                + " or add the CA's certificate with keytool -importcert");
            }
            // The bundle's protocol is for its other users, and may rule out TLS 1.3.
            SSLContext created = SSLContext.getInstance("TLSv1.3");
            created.init(
                    keys == null ? null : keyManagers(keys),
                    bundle.getManagers().getTrustManagers(),
                    null);
            return created;
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new PropertyException(property + " \"" + name + "\" cannot be used: " + e.getMessage(), e);
        }
    }

    private KeyManager[] keyManagers(KeyStore keys) throws GeneralSecurityException {
        String alias = bundle.getKey().getAlias();
        if (alias == null) {
            return bundle.getManagers().getKeyManagers();
        }
        String password = bundle.getKey().getPassword();
        return new KeyManager[] {
            AliasKeyManager.of(
                    keys,
                    alias,
                    password != null ? password : bundle.getStores().getKeyStorePassword())
        };
    }
}
