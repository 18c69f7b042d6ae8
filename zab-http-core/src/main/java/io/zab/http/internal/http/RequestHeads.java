package io.zab.http.internal.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.jspecify.annotations.Nullable;

/**
 * Creates connections that bound what Jetty keeps of a request's head. A short header line takes thirty times its size,
 * and Jetty has no setting for their number. No route reads trailers, so they are dropped.
 *
 * <p>Jetty sees neither the path nor the query. It would keep several copies, and in every compliance mode it rejects
 * {@code %00} and dot segments that climb above the root, which are valid in a key.
 */
final class RequestHeads extends HttpConnectionFactory {
    private static final String TARGET = "target";

    /** The groups are the scheme and authority that a request to a proxy has, the path and the query. */
    private static final Pattern PARTS =
            Pattern.compile("(\\p{Alpha}[\\p{Alnum}+.-]*://[^/?#]*|(?=/))([^?#]*)(?:\\?([^#]*))?");

    /** A path and a query as the client sent them. */
    record Target(String path, @Nullable String query) {}

    RequestHeads(HttpConfiguration configuration) {
        super(configuration);
    }

    /** A connection reads its next request only after this one has ended. */
    static Target targetOf(Request request) {
        return (Target) request.getConnectionMetaData().getAttribute(TARGET);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        HttpConnection connection = new BoundedConnection(getHttpConfiguration(), connector, endPoint);
        connection.setTransferEncodingChunkMaxLength(getTransferEncodingChunkMaxLength());
        return configure(connection, connector, endPoint);
    }

    private static final class BoundedConnection extends HttpConnection {
        BoundedConnection(HttpConfiguration configuration, Connector connector, EndPoint endPoint) {
            super(configuration, connector, endPoint);
        }

        @Override
        protected HttpStreamOverHTTP1 newHttpStream(String method, String target, HttpVersion version) {
            Matcher parts = PARTS.matcher(target);
            if (!parts.lookingAt()) {
                // No route matches a target such as "*".
                setAttribute(TARGET, new Target(target, null));
                return super.newHttpStream(method, target, version);
            }
            setAttribute(TARGET, new Target(parts.group(2).isEmpty() ? "/" : parts.group(2), parts.group(3)));
            return super.newHttpStream(method, parts.group(1) + "/", version);
        }

        @Override
        protected RequestHandler newRequestHandler() {
            return new RequestHandler() {
                private int lines;

                @Override
                public void startRequest(String method, String target, HttpVersion version) {
                    lines = 0;
                    super.startRequest(method, target, version);
                }

                @Override
                public void parsedHeader(HttpField field) {
                    if (++lines > Bounds.HEADER_LINES) {
                        throw new HttpException.RuntimeException(
                                HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431,
                                "A request may have at most " + Bounds.HEADER_LINES + " header lines");
                    }
                    super.parsedHeader(field);
                }

                @Override
                public void parsedTrailer(HttpField field) {}
            };
        }
    }
}
