package io.zab.server.client;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ssl.SslConnection.SslEndPoint;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.jspecify.annotations.Nullable;

/** Records why TLS handshakes have failed. A request may fail with only a consequence, such as a closed channel. */
final class Handshakes implements SslHandshakeListener {
    private static final Map<SSLEngine, Throwable> FAILURES = Collections.synchronizedMap(new WeakHashMap<>());

    /** The cipher suite of an engine's session until its first handshake has finished. */
    private static final String NO_CIPHER = "SSL_NULL_WITH_NULL_NULL";

    @Override
    public void handshakeFailed(Event event, Throwable failure) {
        FAILURES.putIfAbsent(event.getSSLEngine(), failure);
    }

    /** Returns why the handshake of a failed request has not finished, or null if it has or the request needs none. */
    static @Nullable Throwable failureOf(Request request, Throwable reported) {
        if (request.getConnection() instanceof Connection connection
                && connection.getEndPoint() instanceof SslEndPoint tls) {
            // The handshake must not finish and send the request after this check.
            tls.getSslConnection().getEndPoint().close();
            SSLEngine engine = tls.getSslConnection().getSSLEngine();
            if (engine.getSession().getCipherSuite().equals(NO_CIPHER)) {
                return FAILURES.getOrDefault(engine, reported);
            }
        }
        return null;
    }
}
