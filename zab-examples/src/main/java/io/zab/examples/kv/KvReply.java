package io.zab.examples.kv;

import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PayloadTooLargeException;
import io.zab.ResultLostException;
import io.zab.Zxid;
import io.zab.examples.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response.
 *
 * @param status the status code
 * @param contentType the media type of the body
 * @param headers additional headers
 * @param body the body, produced when the response is sent
 */
public record KvReply(int status, String contentType, Map<String, String> headers, Body body) {
    /** A response body. */
    public interface Body {
        /** Returns the length in bytes, in the JDK server's convention: -1 if empty, 0 if unknown. */
        long length();

        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * A body written in slices, because the JDK keeps a per-thread off-heap buffer as large as the largest write.
     *
     * @param bytes the body; must not be modified
     */
    private record Bytes(byte[] bytes) implements Body {
        private static final int SLICE = 16 * 1024;

        @Override
        public long length() {
            return bytes.length == 0 ? -1 : bytes.length;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            for (int at = 0; at < bytes.length; at += SLICE) {
                out.write(bytes, at, Math.min(SLICE, bytes.length - at));
            }
        }
    }

    /** Streams one JSON line per entry in key order, without holding the whole body in memory. */
    private record Lines(KvState state) implements Body {
        @Override
        public long length() {
            return 0;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            Base64.Encoder base64 = Base64.getEncoder();
            state.forEach(entry -> {
                Object line = Json.object(
                        "key", entry.key(), "zxid", entry.zxid(), "base64", base64.encodeToString(entry.value()));
                try {
                    new Bytes((Json.write(line) + "\n").getBytes(StandardCharsets.UTF_8)).writeTo(out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    /** Returns a response with a JSON body. */
    public static KvReply json(int status, @Nullable Object value) {
        byte[] body = (Json.write(value) + "\n").getBytes(StandardCharsets.UTF_8);
        return new KvReply(status, "application/json", Map.of(), new Bytes(body));
    }

    static KvReply entries(KvState state) {
        return new KvReply(200, "application/x-ndjson", Map.of(), new Lines(state));
    }

    static KvReply value(KvEntry entry) {
        return new KvReply(
                200, "application/octet-stream", Map.of("ETag", "\"" + entry.zxid() + "\""), new Bytes(entry.value()));
    }

    static KvReply error(int status, String error) {
        return json(status, Json.object("error", error));
    }

    /** Rejects an invalid write before it is proposed. */
    static KvReply refusedWrite(int status, String error) {
        return json(status, Json.object("error", error, "outcome", "not_applied"));
    }

    /** Returns 405 Method Not Allowed. */
    public static KvReply wrongMethod(String method, String allowed) {
        KvReply reply = error(405, "Method " + method + " is not allowed here; allowed: " + allowed);
        return new KvReply(reply.status, reply.contentType, Map.of("Allow", allowed), reply.body);
    }

    /**
     * Maps a failed request to a response, such as 503 if it was rejected or 504 if it timed out.
     *
     * @param write whether the request was a write; if so, the response includes its outcome
     */
    public static KvReply failure(Throwable thrown, boolean write) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String error = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        int status = status(cause);
        if (!write) {
            return error(status, error);
        }
        return json(
                status,
                Json.object(
                        "error", error, "outcome", cause instanceof NotAppliedException ? "not_applied" : "unknown"));
    }

    private static int status(Throwable cause) {
        if (cause instanceof PayloadTooLargeException) {
            return 413;
        }
        // To the client, a lost result is the same as a timeout.
        if (cause instanceof DeadlinePassedException
                || cause instanceof OutcomeUnknownException
                || cause instanceof ResultLostException) {
            return 504;
        }
        return cause instanceof NotAppliedException ? 503 : 500;
    }

    static KvReply conditionFailed(@Nullable Zxid present) {
        return json(412, Json.object("zxid", present));
    }
}
