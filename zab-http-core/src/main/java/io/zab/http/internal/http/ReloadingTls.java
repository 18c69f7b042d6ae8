package io.zab.http.internal.http;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Gives each new connection the current keys. Established connections keep theirs. */
final class ReloadingTls extends SslContextFactory.Server {
    private final Supplier<SSLContext> current;

    ReloadingTls(Supplier<SSLContext> current) {
        this.current = current;
        setSslContext(current.get());
        setIncludeProtocols("TLSv1.3", "TLSv1.2");
        setRenegotiationAllowed(false);
    }

    @Override
    public SSLEngine newSSLEngine() {
        SSLEngine engine = current.get().createSSLEngine();
        customize(engine);
        return engine;
    }

    /** A server does not use the client's address. */
    @Override
    public SSLEngine newSSLEngine(String host, int port) {
        return newSSLEngine();
    }
}
