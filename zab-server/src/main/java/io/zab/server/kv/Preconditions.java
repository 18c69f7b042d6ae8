package io.zab.server.kv;

import io.zab.Zxid;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Evaluates {@code If-Match} and {@code If-None-Match}. An entity tag is a zxid, with or without quotes. */
final class Preconditions {
    private static final String WEAK = "W/";

    private Preconditions() {}

    /**
     * The versions of a key that a write's {@code If-Match} header accepts.
     *
     * @param any whether the header is {@code *}
     * @param zxids otherwise the listed zxids
     */
    record Accepted(boolean any, Set<Zxid> zxids) {
        /** Returns whether the header accepts a version, which is null if the key does not exist. */
        boolean includes(@Nullable Zxid version) {
            return version != null && (any || zxids.contains(version));
        }
    }

    /** Answers a read of an existing key with 200, 304 or 412. A tag that is not a zxid matches nothing. */
    static Response read(Request request, KvEntry entry) {
        String ifMatch = request.ifMatch();
        if (ifMatch != null && !lists(ifMatch, entry.zxid(), false)) {
            return failed(entry.zxid());
        }
        String ifNoneMatch = request.ifNoneMatch();
        // The server omits the body of a 304.
        int status = ifNoneMatch != null && lists(ifNoneMatch, entry.zxid(), true) ? 304 : 200;
        return Response.bytes(status, "application/octet-stream", entry.value())
                .withHeader("ETag", "\"" + entry.zxid() + "\"");
    }

    /** Returns 412 with the key's last change, which is null if the key does not exist. */
    static Response failed(@Nullable Zxid present) {
        return Response.json(412, Json.object("zxid", present));
    }

    private static boolean lists(String header, Zxid zxid, boolean acceptWeak) {
        return isAny(header)
                || tags(header).stream()
                        .map(tag -> acceptWeak && tag.startsWith(WEAK) ? tag.substring(WEAK.length()) : tag)
                        .anyMatch(tag -> unquoted(tag).equals(zxid.toString()));
    }

    /**
     * Returns whether a write requires that the key does not exist.
     *
     * @throws IllegalArgumentException if {@code If-None-Match} is not {@code *} or is combined with {@code If-Match}
     */
    static boolean requiresAbsent(Request request) {
        String ifNoneMatch = request.ifNoneMatch();
        if (ifNoneMatch == null) {
            return false;
        }
        if (request.ifMatch() != null) {
            throw new IllegalArgumentException("If-Match and If-None-Match cannot be combined; send one of them");
        }
        if (!isAny(ifNoneMatch)) {
            throw new IllegalArgumentException(
                    "If-None-Match is \"" + ifNoneMatch + "\"; only * is supported for a write");
        }
        return true;
    }

    /**
     * Parses a write's {@code If-Match} header, and returns null if there is none. A weak tag matches nothing.
     *
     * @throws IllegalArgumentException if the header is neither {@code *} nor a list of zxids
     */
    static @Nullable Accepted accepted(Request request) {
        String ifMatch = request.ifMatch();
        if (ifMatch == null) {
            return null;
        }
        if (isAny(ifMatch)) {
            return new Accepted(true, Set.of());
        }
        List<String> tags = tags(ifMatch);
        if (tags.isEmpty()) {
            throw new IllegalArgumentException("If-Match is empty; send * or zxids such as \"3:17\"");
        }
        Set<Zxid> zxids = new HashSet<>();
        for (String tag : tags) {
            if (!tag.startsWith(WEAK)) {
                zxids.add(zxid(tag));
            }
        }
        return new Accepted(false, zxids);
    }

    private static boolean isAny(String header) {
        return header.trim().equals("*");
    }

    private static List<String> tags(String header) {
        return Arrays.stream(header.split(",", -1))
                .map(String::trim)
                .filter(tag -> !tag.isEmpty())
                .toList();
    }

    private static String unquoted(String tag) {
        boolean quoted = tag.length() >= 2 && tag.startsWith("\"") && tag.endsWith("\"");
        return quoted ? tag.substring(1, tag.length() - 1) : tag;
    }

    private static Zxid zxid(String tag) {
        Zxid zxid = Zxid.parse(unquoted(tag));
        if (zxid.counter() == 0) {
            throw new IllegalArgumentException(
                    "If-Match is " + zxid + ", but the counter of a write's zxid is never 0");
        }
        return zxid;
    }
}
