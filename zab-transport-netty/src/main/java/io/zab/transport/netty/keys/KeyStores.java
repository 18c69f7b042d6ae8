package io.zab.transport.netty.keys;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/** Reads PKCS#12 key stores and trust stores. */
final class KeyStores {
    private KeyStores() {}

    /** Returns whether the file starts like a JKS store, or like a PKCS#12 store: a sequence with version 3. */
    static boolean isKeyStore(KeyFile file) {
        String start = HexFormat.of().formatHex(file.bytes(), 0, Math.min(file.bytes().length, 8));
        return start.matches("(feedfeed|30(80|81..|82....|83......)020103).*");
    }

    static boolean isJks(KeyFile store) {
        return store.bytes()[0] == (byte) 0xfe;
    }

    /** Returns the store's only private key with its certificates. */
    static OwnCertificate ownCertificate(KeyFile file, char[] password) throws KeyException {
        if (!isKeyStore(file) && PemFiles.isPem(file)) {
            throw file.error("is a PEM file. Use Tls.pem(...)");
        }
        KeyStore store = load(file, password);
        try {
            List<String> aliases = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    aliases.add(alias);
                }
            }
            if (aliases.size() != 1) {
                throw file.error("holds " + aliases.size() + " private keys. Give a store with only this node's key and"
                        + " certificate chain, and check the order of the paths");
            }
            Certificate[] chain = store.getCertificateChain(aliases.getFirst());
            if (chain == null) {
                throw file.error("holds a private key without a certificate. Export the two together");
            }
            PrivateKey key = (PrivateKey) store.getKey(aliases.getFirst(), password);
            List<X509Certificate> certificates = Certificates.x509(Arrays.asList(chain));
            ChainChoice choice = new ChainChoice(certificates, List.of(), Instant.now());
            return OwnCertificate.match(new KeyPairCheck(), key, file, certificates, file, choice::forAuthorities);
        } catch (UnrecoverableKeyException _) {
            throw file.error("protects its private key with another password. Use one password for store and key");
        } catch (GeneralSecurityException e) {
            throw unreadable(file, e);
        }
    }

    /** Returns the trusted certificates of a trust store or PEM file. There is at least one. */
    static List<X509Certificate> trusted(KeyFile file, char[] password) throws KeyException {
        if (!isKeyStore(file)) {
            return PemFiles.certificates(file);
        }
        KeyStore store = load(file, password);
        List<Certificate> trusted = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.isCertificateEntry(alias)) {
                    trusted.add(store.getCertificate(alias));
                }
            }
        } catch (GeneralSecurityException e) {
            throw unreadable(file, e);
        }
        if (trusted.isEmpty()) {
            throw file.error("holds no certificate that is marked as trusted; OpenSSL does not mark them. Give the"
                    + " authority's PEM file instead, or run: keytool -importcert -file ca.pem -keystore "
                    + file.path());
        }
        return Certificates.x509(trusted);
    }

    private static KeyStore load(KeyFile file, char[] password) throws KeyException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(new ByteArrayInputStream(file.bytes()), password);
            return store;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                throw file.error("cannot be opened: the password is wrong. " + passwordAdvice(password));
            }
            throw unreadable(file, e);
        }
    }

    private static String passwordAdvice(char[] password) {
        for (char c : password) {
            if (c < ' ' || c > '~') {
                return "Check it for a line break, and use only printable ASCII characters";
            }
        }
        return "Correct the password";
    }

    private static KeyException unreadable(KeyFile file, Exception cause) {
        return file.error(
                "is incomplete or not in PKCS#12 form (" + cause.getClass().getSimpleName() + "). Copy it"
                        + " again, or inspect it with: keytool -list -keystore " + file.path());
    }
}
