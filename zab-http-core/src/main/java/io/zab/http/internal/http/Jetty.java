package io.zab.http.internal.http;

import io.zab.concurrent.ThreadLimit;
import io.zab.http.internal.json.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;

/** Configures, starts and stops Jetty. */
final class Jetty {
    /** Jetty keeps two for itself. The others serve the requests if the process can start no more. */
    private static final int THREADS_MIN = 4;

    private static final int THREADS_MAX = 16;
    private static final long STOP_MILLIS = 10_000;
    private static final int BACKLOG = 4_096;
    private static final int HEADER_BYTES_MAX = 16 * 1024;
    private static final int SEND_BUFFER_BYTES = 256 * 1024;

    private final Server server;
    private final ServerConnector connector;

    /** Creates a server that does not listen yet. */
    Jetty(
            InetSocketAddress address,
            Bounds bounds,
            Exchanges exchanges,
            @Nullable Supplier<SSLContext> https,
            PortThreads threads) {
        HttpServer.avoidMBeanServer();
        QueuedThreadPool pool = pool(threads);
        server = new Server(pool, new ScheduledExecutorScheduler(exchanges.timer), null);
        ConnectionLimit limit = new ConnectionLimit(bounds, () -> pool.getQueueSize() > THREADS_MAX);
        connector = limitedConnector(server, protocols(https), limit);
        connector.setHost(address.getAddress().getHostAddress());
        connector.setPort(address.getPort());
        connector.setAcceptQueueSize(BACKLOG);
        connector.setIdleTimeout(HttpServer.IDLE_MILLIS);
        // The kernel would otherwise buffer megabytes for each client that does not read.
        connector.setAcceptedSendBufferSize(SEND_BUFFER_BYTES);
        server.addConnector(connector);

        server.setErrorHandler(Jetty::sendError);
        server.setHandler(new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                exchanges.begin(request, response, callback, limit);
                return true;
            }
        });
    }

    /** Jetty's own limit only stops accepting, and logs each time that it does. */
    private static ServerConnector limitedConnector(
            Server server, ConnectionFactory[] protocols, ConnectionLimit limit) {
        ServerConnector connector = new ServerConnector(server, 1, 1, protocols) {
            @Override
            public void accept(int acceptor) throws IOException {
                try {
                    limit.makeRoom();
                } catch (InterruptedException _) {
                    return; // Jetty interrupts its acceptor to stop it, and the caller checks for that.
                }
                super.accept(acceptor);
            }

            @Override
            protected void onEndPointOpened(EndPoint socket) {
                super.onEndPointOpened(socket);
                limit.onOpened(socket);
            }
        };
        connector.getSelectorManager().addEventListener(limit);
        return connector;
    }

    /** Detecting TLS lets the server explain the mistake to a client that uses plain HTTP. */
    private static ConnectionFactory[] protocols(@Nullable Supplier<SSLContext> https) {
        RequestHeads http = new RequestHeads(configuration());
        if (https == null) {
            return new ConnectionFactory[] {http};
        }
        // Clients check the host name. A probe or a proxy may use one that the certificate lacks.
        http.getHttpConfiguration().addCustomizer(new SecureRequestCustomizer(false));
        SslConnectionFactory tls = new SslConnectionFactory(new ReloadingTls(https), http.getProtocol());
        return new ConnectionFactory[] {new DetectorConnectionFactory(tls), http};
    }

    private static QueuedThreadPool pool(PortThreads factory) {
        // A thread that Jetty reserves would not take a queued job.
        QueuedThreadPool threads =
                new QueuedThreadPool(
                        THREADS_MAX,
                        THREADS_MIN,
                        Exchanges.SPARE_THREAD_MILLIS,
                        0,
                        null,
                        null,
                        factory.named("zab-http")) {
                    /** The job is queued by now, so at the process's thread limit it waits for one of the other threads. */
                    @Override
                    protected void startThread() {
                        var _ = ThreadLimit.tryStart(super::startThread);
                    }

                    @Override
                    protected void runJob(Runnable job) {
                        try {
                            job.run();
                        } catch (OutOfMemoryError e) {
                            Exchanges.reportFatal(e);
                        }
                    }
                };
        threads.setName("zab-http");
        threads.setMaxEvictCount(THREADS_MAX);
        // Without a timeout, Jetty would not wake its idle threads to end them.
        threads.setStopTimeout(STOP_MILLIS);
        return threads;
    }

    private static HttpConfiguration configuration() {
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(HEADER_BYTES_MAX);
        // The cache would be the largest part of an idle connection.
        http.setHeaderCacheSize(0);
        // Routes see only the raw path and no path names a file, so an ambiguous path is harmless.
        http.setUriCompliance(UriCompliance.UNSAFE);
        return http;
    }

    /** Gives Jetty's own errors, such as those for malformed requests, the same body as the routes' errors. */
    private static boolean sendError(Request request, Response response, Callback callback) {
        Object message = request.getAttribute(ErrorHandler.ERROR_MESSAGE);
        Object error = message == null ? HttpStatus.getMessage(response.getStatus()) : message;
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        response.write(true, ByteBuffer.wrap(Json.line(Json.object("error", error))), callback);
        return true;
    }

    void listen() throws IOException {
        try {
            server.start();
        } catch (IOException e) {
            // Jetty's message repeats the address, and its cause has the reason.
            throw e.getCause() instanceof IOException reason ? reason : e;
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    int port() {
        return connector.getLocalPort();
    }

    int connections() {
        return connector.getConnectedEndPoints().size();
    }

    void stop() {
        LifeCycle.stop(server);
    }
}
