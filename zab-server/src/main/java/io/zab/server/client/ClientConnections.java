package io.zab.server.client;

import io.zab.http.internal.http.HttpServer;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.Origin;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;

/**
 * A connection pool on daemon threads. All {@link NodeClient}s of a process share the one for plain HTTP.
 *
 * <p>The JDK's client is unsuitable for writes. When it reuses a connection, its pool can mistake the response for
 * stray data and close the connection (JDK-8338569, JDK-8357639). The outcome of the write is then unknown.
 */
final class ClientConnections {
    private static final long CONNECT_MILLIS = 2_000;

    /** The client closes an idle connection first, so that a node does not close it just as a request uses it. */
    private static final long IDLE_MILLIS = HttpServer.IDLE_MILLIS / 2;

    private static final int CONNECTIONS_PER_NODE_MAX = 2_048;
    private static final int THREADS_MAX = 16;

    private static final List<HttpClient> STARTED = new CopyOnWriteArrayList<>();

    private final HttpClient http;

    /** Starts the shared pool at its first use. */
    private static final class Plain {
        static final ClientConnections POOL = new ClientConnections("http", new SslContextFactory.Client() {
            @Override
            protected void doStart() {
                // Loading the TLS classes would delay every command.
            }
        });
    }

    private ClientConnections(String scheme, SslContextFactory.Client tls) {
        this.http = start(scheme, tls);
        STARTED.add(http);
    }

    static void stopAll() {
        for (HttpClient client : STARTED) {
            try {
                client.stop();
            } catch (Exception _) {
                // The process is about to end, with the status of its command.
            }
        }
    }

    static ClientConnections plain() {
        return Plain.POOL;
    }

    /** Starts a pool for HTTPS, which checks host names. Without a context, it trusts the JVM's authorities. */
    static ClientConnections secure(@Nullable SSLContext trust) {
        SslContextFactory.Client tls = new SslContextFactory.Client();
        tls.setSslContext(trust);
        tls.setEndpointIdentificationAlgorithm("HTTPS");
        return new ClientConnections("https", tls);
    }

    Request newRequest(String method, URI uri) {
        return http.newRequest(uri).method(method);
    }

    private static HttpClient start(String scheme, SslContextFactory.Client tls) {
        QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, 2);
        threads.setName("kv-client");
        threads.setDaemon(true);
        threads.setStopTimeout(0); // A hung name lookup must not delay the exit.
        HttpClient http = new HttpClient();
        http.setExecutor(threads);
        http.setScheduler(new ScheduledExecutorScheduler("kv-client-timer", true));
        http.setConnectTimeout(CONNECT_MILLIS);
        http.setIdleTimeout(IDLE_MILLIS);
        http.setMaxConnectionsPerDestination(CONNECTIONS_PER_NODE_MAX);
        http.setHttpCookieStore(new HttpCookieStore.Empty());
        http.setSslContextFactory(tls);
        http.addBean(new Handshakes());
        useSystemProxy(http, scheme);
        LifeCycle.start(http);
        // The handlers of redirects and authentication would send a request again.
        http.getProtocolHandlers().clear();
        http.getContentDecoderFactories().clear();
        return http;
    }

    /** Applies the scheme's {@code proxyHost} and {@code proxyPort}, and {@code http.nonProxyHosts}, which Jetty ignores. */
    private static void useSystemProxy(HttpClient http, String scheme) {
        String host = System.getProperty(scheme + ".proxyHost", "");
        if (host.isEmpty()) {
            return;
        }
        http.getProxyConfiguration()
                .addProxy(
                        new HttpProxy(
                                host, Integer.getInteger(scheme + ".proxyPort", scheme.equals("http") ? 80 : 443)) {
                            @Override
                            public boolean matches(Origin origin) {
                                return ProxySelector.getDefault().select(URI.create(origin.asString())).stream()
                                        .anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP);
                            }
                        });
    }
}
