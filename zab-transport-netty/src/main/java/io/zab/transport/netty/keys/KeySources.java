package io.zab.transport.netty.keys;

import io.zab.transport.netty.codec.ValueCodec;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Creates the {@link KeySource} behind each factory method of {@code Tls}. The version of PEM files includes the chosen
 * chain, so a certificate that becomes valid or expires causes a reload although no file has changed.
 */
public final class KeySources {
    private record Chosen(OwnCertificate own, KeySource.Parser parser) {}

    private interface Chooser {
        Chosen choose() throws KeyException;
    }

    private KeySources() {}

    public static KeySource pem(Path chainPath, Path keyPath, Path trustedPath) {
        KeyPairCheck check = new KeyPairCheck();
        return new KeySource(KeyFile.name("certificate file", chainPath), () -> {
            KeyFile chain = KeyFile.read("certificate file", chainPath);
            KeyFile key = KeyFile.read("key file", keyPath);
            KeyFile trusted = KeyFile.read("trust file", trustedPath);
            return contents(List.of(chain.digest(), key.digest(), trusted.digest()), key.permissionWarnings(), () -> {
                PrivateKey privateKey = PemFiles.privateKey(key);
                List<X509Certificate> certificates = PemFiles.certificates(chain);
                List<X509Certificate> authorities = PemFiles.certificates(trusted);
                ChainChoice choice = new ChainChoice(certificates, authorities, Instant.now());
                OwnCertificate own =
                        OwnCertificate.match(check, privateKey, key, certificates, chain, choice::forAuthorities);
                return new Chosen(own, () -> TlsKeys.of(own, PeerTrust.authorities(authorities, trusted)));
            });
        });
    }

    public static KeySource pkcs12(Path keysPath, char[] password, Path trustedPath, char[] trustPassword) {
        return new KeySource(KeyFile.name("key store", keysPath), () -> {
            KeyFile keys = KeyFile.read("key store", keysPath);
            KeyFile trusted = KeyFile.read("trust store", trustedPath);
            return new KeySource.Contents(
                    List.of(keys.digest(), trusted.digest()),
                    keys.permissionWarnings(),
                    () -> TlsKeys.of(
                            KeyStores.ownCertificate(keys, password),
                            PeerTrust.authorities(KeyStores.trusted(trusted, trustPassword), trusted)));
        });
    }

    public static KeySource sharedKey(Path path) {
        KeyPairCheck check = new KeyPairCheck();
        return new KeySource(KeyFile.name("shared key file", path), () -> {
            KeyFile file = KeyFile.read("shared key file", path);
            return contents(file.digest(), file.permissionWarnings(), () -> {
                PrivateKey key = PemFiles.privateKey(file);
                List<X509Certificate> certificates = PemFiles.certificates(file);
                ChainChoice choice = new ChainChoice(certificates, certificates, Instant.now());
                OwnCertificate own = OwnCertificate.match(check, key, file, certificates, file, choice::forSharedKey);
                return new Chosen(own, () -> TlsKeys.of(own, PeerTrust.pinned(certificates, own.certificate(), file)));
            });
        });
    }

    /** Defers an error to the parser, which runs only once files that are being written have stopped changing. */
    private static KeySource.Contents contents(Object digests, List<String> warnings, Chooser chooser) {
        try {
            Chosen chosen = chooser.choose();
            return new KeySource.Contents(List.of(digests, chosen.own.chain()), warnings, chosen.parser);
        } catch (KeyException e) {
            return new KeySource.Contents(digests, warnings, () -> {
                throw e;
            });
        }
    }

    public static KeySource context(Supplier<SSLContext> supplier) {
        return new KeySource("the supplied SSLContext", () -> {
            SSLContext context;
            try {
                context = supplier.get();
            } catch (RuntimeException e) {
                throw new KeyException("the supplier of Tls.context(...) threw " + ValueCodec.text(e.toString()));
            }
            if (context == null) {
                throw new KeyException("the supplier of Tls.context(...) returned null. Return an SSLContext");
            }
            return new KeySource.Contents(context, List.of(), () -> new TlsKeys(context, null));
        });
    }
}
