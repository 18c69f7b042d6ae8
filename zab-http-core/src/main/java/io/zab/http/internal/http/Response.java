package io.zab.http.internal.http;

import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PayloadTooLargeException;
import io.zab.ResultLostException;
import io.zab.StorageLowException;
import io.zab.http.internal.json.Json;
import io.zab.runtime.admission.MissingStateMachineException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response.
 *
 * @param status the status code
 * @param contentType the media type of the body
 * @param headers additional headers
 * @param body the body, produced when the response is sent
 */
public record Response(int status, String contentType, Map<String, String> headers, Body body) {
    /** A response body. */
    public interface Body {
        /** Returns the length in bytes: -1 if empty, 0 if unknown. */
        long length();

        void writeTo(OutputStream out) throws IOException;

        /** Returns the body in parts. The server asks for the next part when the client has taken the previous one. */
        default Iterator<byte[]> parts() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            writeTo(out);
            return List.of(out.toByteArray()).iterator();
        }

        /** Frees what the body holds. The server calls it when it has sent the body, or will not send it. */
        default void release() {}
    }

    private record Bytes(byte[] bytes) implements Body {
        @Override
        public long length() {
            return bytes.length == 0 ? -1 : bytes.length;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(bytes);
        }

        @Override
        public Iterator<byte[]> parts() {
            return List.of(bytes).iterator();
        }
    }

    /** Returns a response with any body. The array must not be modified afterwards. */
    public static Response bytes(int status, String contentType, byte[] body) {
        return new Response(status, contentType, Map.of(), new Bytes(body));
    }

    /** Returns a response with a JSON body. */
    public static Response json(int status, @Nullable Object value) {
        return bytes(status, "application/json", Json.line(value));
    }

    /** Returns a 200 response whose JSON, of up to 2 MiB, is built only when the server has reserved memory for it. */
    public static Response deferredJson(Supplier<?> value) {
        return new Response(200, "application/json", Map.of(), new Body() {
            @Override
            public long length() {
                return 0;
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(Json.line(value.get()));
            }
        });
    }

    /** Returns a copy with one more header. */
    public Response withHeader(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new Response(status, contentType, more, body);
    }

    /** Returns a response with the body <code>{"error": …}</code>. */
    public static Response error(int status, String error) {
        return json(status, Json.object("error", error));
    }

    /** Rejects an invalid write before it is proposed. */
    public static Response refusedWrite(int status, String error) {
        return json(status, Json.object("error", error, "outcome", "not_applied"));
    }

    /** Rejects a request that has had no effect. */
    public static Response refused(Request request, int status, String error) {
        return request.method().equals("GET") ? error(status, error) : refusedWrite(status, error);
    }

    /** Returns 405 Method Not Allowed. {@code HEAD} is added to the allowed methods if they include {@code GET}. */
    public static Response wrongMethod(String method, String allowed) {
        String all = allowed.contains("GET") && !allowed.contains("HEAD") ? allowed + ", HEAD" : allowed;
        return error(405, "Method " + method + " is not allowed here; allowed: " + all)
                .withHeader("Allow", all);
    }

    /**
     * Maps a failed request to a response, such as 503 if it was rejected or 504 if it timed out.
     *
     * @param write whether the request was a write; if so, the response includes its outcome
     */
    public static Response failure(Throwable thrown, boolean write) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String error = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        int status = status(cause);
        if (!write) {
            return error(status, error);
        }
        var body = Json.object(
                "error", error, "outcome", cause instanceof NotAppliedException ? "not_applied" : "unknown");
        if (cause instanceof StorageLowException) {
            body.put("lasting", true);
        }
        return json(status, body);
    }

    private static int status(Throwable cause) {
        if (cause instanceof PayloadTooLargeException) {
            return 413;
        }
        if (cause instanceof MissingStateMachineException) {
            return 409;
        }
        // To the client, a lost result is the same as a timeout.
        if (cause instanceof DeadlinePassedException
                || cause instanceof OutcomeUnknownException
                || cause instanceof ResultLostException) {
            return 504;
        }
        return cause instanceof NotAppliedException ? 503 : 500;
    }
}
