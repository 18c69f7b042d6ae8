package io.zab.spring;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents one entry of a keystore on both incoming and outgoing links. Spring Boot's key manager applies a bundle's
 * alias only to incoming ones. The other entries are not read, so they may have other passwords.
 */
final class AliasKeyManager extends X509ExtendedKeyManager {
    private final String alias;
    private final PrivateKey key;
    private final X509Certificate[] chain;

    private AliasKeyManager(String alias, PrivateKey key, X509Certificate[] chain) {
        this.alias = alias;
        this.key = key;
        this.chain = chain;
    }

    static AliasKeyManager of(KeyStore store, String alias, @Nullable String password) throws GeneralSecurityException {
        Certificate[] chain = store.getCertificateChain(alias);
        try {
            if (chain != null
                    && store.getKey(alias, password == null ? null : password.toCharArray())
                            instanceof PrivateKey key) {
                return new AliasKeyManager(alias, key, Arrays.copyOf(chain, chain.length, X509Certificate[].class));
            }
        } catch (UnrecoverableKeyException e) {
            throw new GeneralSecurityException(
                    "the password of the key \"" + alias + "\" is wrong. Set the bundle's key.password", e);
        }
        throw new GeneralSecurityException("its keystore has no private key with a certificate under the alias \""
                + alias + "\". Correct the bundle's key.alias");
    }

    private @Nullable String aliasFor(String... keyTypes) {
        return List.of(keyTypes).contains(chain[0].getPublicKey().getAlgorithm()) ? alias : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasFor(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {alias};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {alias};
    }

    @Override
    public X509Certificate[] getCertificateChain(String chosen) {
        return chain.clone();
    }

    @Override
    public PrivateKey getPrivateKey(String chosen) {
        return key;
    }
}
