package io.zab.transport.netty.keys;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * This node's private key and certificate chain. Unlike the JDK's key managers, it presents the certificate even if the
 * other side asks for other issuers, so that the other side can report what is wrong with it.
 */
final class OwnCertificate extends X509ExtendedKeyManager {
    private static final String ALIAS = "zab";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    private OwnCertificate(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = chain;
    }

    /**
     * Finds the certificates for {@code key} among {@code certificates}, which may be in any order.
     *
     * @param choice returns the chain to present, given those certificates
     */
    static OwnCertificate match(
            KeyPairCheck check,
            PrivateKey key,
            KeyFile keyFile,
            List<X509Certificate> certificates,
            KeyFile certificateFile,
            UnaryOperator<List<X509Certificate>> choice)
            throws KeyException {
        for (X509Certificate certificate : certificates) {
            if (check.matches(key, keyFile, certificate.getPublicKey())) {
                String weakness = Certificates.whyWeak(certificate);
                if (weakness != null) {
                    throw keyFile.error("cannot be used: " + weakness);
                }
                List<X509Certificate> leaves = certificates.stream()
                        .filter(other -> other.getPublicKey().equals(certificate.getPublicKey()))
                        .toList();
                return new OwnCertificate(key, choice.apply(leaves));
            }
        }
        if (!PrivateKeys.canSign(key)) {
            throw keyFile.error("holds a private key of an unsupported type. " + PrivateKeys.supported());
        }
        throw keyFile.error("holds a private key that matches no certificate in "
                + (keyFile == certificateFile ? "it" : certificateFile) + "; the first one is for "
                + Certificates.subject(certificates.getFirst()) + ". Use the key and certificate that belong together");
    }

    List<X509Certificate> chain() {
        return chain;
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }

    private @Nullable String alias(String... keyTypes) {
        return List.of(keyTypes).contains(certificate().getPublicKey().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
