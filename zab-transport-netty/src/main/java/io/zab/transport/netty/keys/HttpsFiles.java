package io.zab.transport.netty.keys;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The certificate and key files of an HTTPS server at one moment. They have the formats and the error messages of the
 * links' files, but clients present no certificate and check the host name.
 */
public final class HttpsFiles {
    private final KeyFile chain;
    private final KeyFile key;

    /** A server's context, and the certificate of its chain that expires first. */
    public record Keys(SSLContext context, X509Certificate firstToExpire) {
        public Instant expiry() {
            return Certificates.notAfter(firstToExpire);
        }
    }

    private HttpsFiles(KeyFile chain, KeyFile key) {
        this.chain = chain;
        this.key = key;
    }

    public static HttpsFiles read(Path chain, Path key) throws KeyException {
        return new HttpsFiles(KeyFile.read("HTTPS certificate file", chain), KeyFile.read("HTTPS key file", key));
    }

    /** Returns a text that is equal for equal contents. */
    public String version() {
        return chain.digest() + key.digest();
    }

    /** Returns the problems that do not prevent the use of the keys. */
    public List<String> warnings() {
        return key.permissionWarnings();
    }

    /** Returns the keys, if they belong together and the certificate is valid now. */
    public Keys parse() throws KeyException {
        Instant now = Instant.now();
        List<X509Certificate> certificates = PemFiles.certificates(chain);
        ChainChoice choice = new ChainChoice(certificates, List.of(), now);
        PrivateKey privateKey = PemFiles.privateKey(key);
        OwnCertificate own = OwnCertificate.match(new KeyPairCheck(), privateKey, key, certificates, chain, leaves -> {
            // The clients' authorities are unknown, so present a valid certificate with all its valid issuers.
            List<X509Certificate> valid = leaves.stream()
                    .filter(leaf -> Certificates.isCurrent(leaf, now))
                    .toList();
            return choice.forSharedKey(valid.isEmpty() ? leaves : valid);
        });
        String problem = Certificates.whyNotCurrent(own.certificate(), now);
        if (problem != null) {
            throw chain.error("cannot be used: " + problem);
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {own}, new TrustManager[0], null);
            return new Keys(context, new PeerChain(own.chain(), now).firstToExpire());
        } catch (GeneralSecurityException e) {
            throw chain.error("cannot be used: " + e + ". Check the security providers of this Java runtime");
        }
    }

    /** Returns a client's context that trusts only the certificates in a file. */
    public static SSLContext trusting(Path authorities) throws KeyException {
        return trusting(authorities, "");
    }

    /** @param keyStoreAdvice how else the caller's user can supply a key store; empty if there is no other way */
    public static SSLContext trusting(Path authorities, String keyStoreAdvice) throws KeyException {
        KeyFile file = KeyFile.read("trust file", authorities);
        if (KeyStores.isKeyStore(file)) {
            String command = KeyStores.isJks(file) ? "keytool -list -rfc -keystore " : "openssl pkcs12 -nokeys -in ";
            throw file.error("is a key store. " + (keyStoreAdvice.isEmpty() ? "Export" : keyStoreAdvice + ". Or export")
                    + " its certificates as PEM with: " + command + file.path() + " > ca.pem");
        }
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate certificate : PemFiles.certificates(file)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw file.error("cannot be used: " + e + ". Check the security providers of this Java runtime");
        }
    }
}
