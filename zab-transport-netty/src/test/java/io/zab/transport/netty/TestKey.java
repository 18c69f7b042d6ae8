package io.zab.transport.netty;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A private key with its certificate chain, and the forms in which a node can load it. */
public record TestKey(PrivateKey key, List<X509Certificate> chain) {
    static final String PASSWORD = "correct-horse-battery";

    public X509Certificate certificate() {
        return chain.get(0);
    }

    String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    String chainPem() {
        return pem(chain);
    }

    /** Writes or replaces tls.crt, tls.key and ca.crt in {@code directory}. */
    Tls writePem(Path directory, TestAuthority... trusted) {
        return Tls.pem(
                write(directory.resolve("tls.crt"), chainPem()),
                write(directory.resolve("tls.key"), keyPem()),
                write(directory.resolve("ca.crt"), pem(certificates(trusted))));
    }

    Tls writePkcs12(Path directory, TestAuthority... trusted) {
        return Tls.pkcs12(
                write(directory.resolve("keys.p12"), bytes(keyStore())),
                PASSWORD.toCharArray(),
                write(directory.resolve("trust.p12"), bytes(trustStore(trusted))),
                PASSWORD.toCharArray());
    }

    /** Returns a context made with the JDK's own key and trust managers, as an application would make it. */
    SSLContext context(TestAuthority... trusted) {
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            // JKS protects a key far more cheaply than PKCS#12.
            keys.init(keyStore("JKS"), PASSWORD.toCharArray());
            return context(keys.getKeyManagers(), trusted);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static SSLContext context(KeyManager[] keys, TestAuthority... trusted) {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trustStore(trusted));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    KeyStore keyStore() {
        return keyStore("PKCS12");
    }

    private KeyStore keyStore(String type) {
        try {
            KeyStore store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setKeyEntry("node", key, PASSWORD.toCharArray(), chain.toArray(X509Certificate[]::new));
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    static KeyStore trustStore(TestAuthority... trusted) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (TestAuthority authority : trusted) {
                store.setCertificateEntry("ca-" + store.size(), authority.certificate());
            }
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    static byte[] bytes(KeyStore store) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            store.store(out, PASSWORD.toCharArray());
            return out.toByteArray();
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    static List<X509Certificate> certificates(TestAuthority... authorities) {
        return Stream.of(authorities).map(TestAuthority::certificate).toList();
    }

    static String pem(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(pem("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException e) {
                throw new AssertionError(e);
            }
        }
        return text.toString();
    }

    static String pem(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    static Path write(Path file, String text) {
        return write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces a file atomically. It gets mode 0600. */
    static Path write(Path file, byte[] bytes) {
        try {
            Path temporary = Files.createTempFile(Files.createDirectories(file.getParent()), "new", null);
            return Files.move(Files.write(temporary, bytes), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
