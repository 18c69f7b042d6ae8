package io.zab.server.http;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.ServerConnector;

/**
 * At the limit, Jetty stops accepting, and a short idle timeout makes room for the clients in the backlog. Connections
 * whose credentials were accepted keep their normal timeout, unless they take more than three quarters of the limit.
 */
final class ConnectionLimit extends NetworkConnectionLimit {
    private final ServerConnector connector;
    private final Bounds bounds;
    private final Set<EndPoint> authenticated = ConcurrentHashMap.newKeySet();

    ConnectionLimit(ServerConnector connector, Bounds bounds) {
        super(bounds.connections(), connector);
        this.connector = connector;
        this.bounds = bounds;
        connector.addEventListener(new Connection.Listener() {
            /** A connection may still be opening when the limit is reached. */
            @Override
            public void onOpened(Connection connection) {
                if (!connector.isAccepting()) {
                    shortenTimeout(socketOf(connection.getEndPoint()));
                }
            }

            @Override
            public void onClosed(Connection connection) {
                authenticated.remove(socketOf(connection.getEndPoint()));
            }
        });
    }

    void onAuthenticated(EndPoint endPoint) {
        EndPoint socket = socketOf(endPoint);
        if (authenticated.size() < bounds.connections() / 4 * 3 && authenticated.add(socket)) {
            socket.setIdleTimeout(connector.getIdleTimeout());
            if (!socket.isOpen()) {
                authenticated.remove(socket);
            }
        }
    }

    @Override
    protected void limit() {
        super.limit();
        connector.getConnectedEndPoints().forEach(this::shortenTimeout);
    }

    @Override
    protected void unlimit() {
        super.unlimit();
        connector.getConnectedEndPoints().forEach(socket -> socket.setIdleTimeout(connector.getIdleTimeout()));
    }

    private void shortenTimeout(EndPoint socket) {
        if (!authenticated.contains(socket)) {
            socket.setIdleTimeout(bounds.stall().toMillis());
        }
    }

    private static EndPoint socketOf(EndPoint endPoint) {
        return endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint;
    }
}
