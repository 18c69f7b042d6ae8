package io.zab.http.internal.http;

import io.zab.http.internal.Waits;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** One loopback connection that sends exactly what the test says, and reads only when the test asks. */
public final class RawClient implements AutoCloseable {
    private static final int DEADLINE_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;

    /** A response. Header names are case-insensitive. */
    public record Reply(int status, Map<String, String> headers, String body) {}

    public RawClient(int port) throws IOException {
        this(null, port);
    }

    public RawClient(String source, int port) throws IOException {
        this(new Socket(), source, port);
    }

    /** Connects the given socket, which may speak TLS. */
    RawClient(Socket socket, String source, int port) throws IOException {
        this.socket = socket;
        if (source != null) {
            socket.bind(new InetSocketAddress(source, 0));
        }
        // A small window makes the server's writes stall soon when this client does not read.
        socket.setReceiveBufferSize(32 * 1024);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), DEADLINE_MILLIS);
        socket.setSoTimeout(DEADLINE_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends the head of a request such as {@code "GET /status"}. */
    public RawClient head(String request, String... headers) throws IOException {
        boolean hasHost = Arrays.stream(headers).anyMatch(header -> header.startsWith("Host:"));
        StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\n" + (hasHost ? "" : "Host: localhost\r\n"));
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        return write(head + "\r\n");
    }

    public RawClient write(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    /** Sends a request without a body and reads the response. */
    public Reply ask(String request, String... headers) throws IOException {
        head(request, headers);
        return request.startsWith("HEAD") ? readHead() : read();
    }

    public Reply put(String target, String body, String... headers) throws IOException {
        String[] all = Arrays.copyOf(headers, headers.length + 1);
        all[headers.length] = "Content-Length: " + body.length();
        return head("PUT " + target, all).write(body).read();
    }

    /** Reads the status and the headers, and leaves the body unread. */
    public Reply readHead() throws IOException {
        int status = Integer.parseInt(line().split(" ", 3)[1]);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] header = line.split(":", 2);
            headers.put(header[0], header[1].trim());
        }
        return new Reply(status, headers, "");
    }

    /** Reads a response that has a {@code Content-Length} or no body. */
    public Reply read() throws IOException {
        Reply head = readHead();
        int length = head.status() == 304 ? 0 : Integer.parseInt(head.headers().getOrDefault("Content-Length", "0"));
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException("The body ended after " + body.length + " of " + length + " bytes");
        }
        return new Reply(head.status(), head.headers(), new String(body, StandardCharsets.ISO_8859_1));
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("The server closed the connection");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    /** Resets the connection. */
    public void hangUp() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** Polls until a condition holds. */
    public static void await(String what, BooleanSupplier condition) {
        Waits.until(Duration.ofMillis(DEADLINE_MILLIS), 2, () -> what, condition::getAsBoolean);
    }
}
