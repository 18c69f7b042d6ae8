package io.zab.server.http;

import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * Creates connections that hide the content of a path from Jetty. In every compliance mode, Jetty rejects {@code %00}
 * and dot segments that climb above the root, but both are valid in a key.
 */
final class OpaquePaths extends HttpConnectionFactory {
    OpaquePaths(HttpConfiguration configuration) {
        super(configuration);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        HttpConnection connection = new HttpConnection(getHttpConfiguration(), connector, endPoint) {
            @Override
            protected HttpStreamOverHTTP1 newHttpStream(String method, String target, HttpVersion version) {
                return super.newHttpStream(method, hide(target), version);
            }
        };
        connection.setTransferEncodingChunkMaxLength(getTransferEncodingChunkMaxLength());
        return configure(connection, connector, endPoint);
    }

    /** After the first replacement every percent sign precedes 25, so the second is reversible too. */
    private static String hide(String target) {
        return target.replace("%", "%25").replace("/.", "/%20.");
    }

    /** Returns a path or query as the client sent it. */
    static String reveal(String hidden) {
        return hidden.replace("%20", "").replace("%25", "%");
    }
}
