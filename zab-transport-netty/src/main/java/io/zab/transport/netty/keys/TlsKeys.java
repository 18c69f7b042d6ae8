package io.zab.transport.netty.keys;

import java.security.GeneralSecurityException;
import java.util.Comparator;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * One version of a node's keys. Each version has its own context, so a session never outlives a reload.
 *
 * @param context creates the engines
 * @param trust what the context trusts, or null if the application supplied the context
 */
public record TlsKeys(SSLContext context, @Nullable PeerTrust trust) {
    private static final String PROTOCOL = "TLSv1.3";

    /** The fastest suite on processors with AES instructions. Its strength matches that of the key exchange. */
    private static final String PREFERRED_SUITE = "TLS_AES_128_GCM_SHA256";

    static TlsKeys of(OwnCertificate own, PeerTrust trust) throws KeyException {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(new KeyManager[] {own}, new TrustManager[] {trust}, null);
            // Nodes never resume a session, so cached sessions would only hold memory. Zero would mean no limit.
            context.getServerSessionContext().setSessionCacheSize(1);
            context.getClientSessionContext().setSessionCacheSize(1);
            return new TlsKeys(context, trust);
        } catch (GeneralSecurityException e) {
            throw new KeyException("this Java runtime offers no TLS 1.3: " + e + ". Check its security providers");
        }
    }

    /** Creates an engine for mutual TLS 1.3. It has no host and port, so it never tries to resume a session. */
    public SSLEngine newEngine(boolean client) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(client);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {PROTOCOL});
        parameters.setCipherSuites(Stream.of(parameters.getCipherSuites())
                .sorted(Comparator.comparing(suite -> !suite.equals(PREFERRED_SUITE)))
                .toArray(String[]::new));
        parameters.setNeedClientAuth(true);
        engine.setSSLParameters(parameters);
        return engine;
    }
}
