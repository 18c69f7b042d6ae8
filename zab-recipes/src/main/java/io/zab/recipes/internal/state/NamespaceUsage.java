package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Charges;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The charges of the rows that have a name, by namespace. Sessions, timers and the details of
 * deliveries belong to no namespace. It is an index, which a restore rebuilds.
 */
public final class NamespaceUsage {
    private static final int NAME_CHARS_MAX = 64;
    /** The smallest region of G1, less the largest value. */
    private static final long REGION_REST_BYTES = 768 << 10;

    private final Map<String, Long> bytes = new HashMap<>();
    private long total;
    private long padding;

    /** Returns the text before the first colon if that is a valid namespace, and otherwise the empty namespace. */
    public static String namespaceOf(String fullName) {
        int colon = fullName.indexOf(':');
        if (colon <= 0 || colon > NAME_CHARS_MAX) {
            return "";
        }
        for (int i = 0; i < colon; i++) {
            char c = fullName.charAt(i);
            if (c > 'z' || !(Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-')) {
                return "";
            }
        }
        return fullName.substring(0, colon);
    }

    /** Adds one row, or removes it if the charge is negative. */
    public void add(String fullName, long charge) {
        bytes.merge(namespaceOf(fullName), charge, (sum, more) -> sum + more == 0 ? null : sum + more);
        total += charge;
        padding += charge * Math.min(Math.abs(charge), REGION_REST_BYTES / 3) / REGION_REST_BYTES;
    }

    public long of(String namespace) {
        return bytes.getOrDefault(namespace, 0L);
    }

    /** Returns a live view, in no particular order. */
    public Map<String, Long> all() {
        return Collections.unmodifiableMap(bytes);
    }

    /** Returns the heap of this index, which is large if each name has an id before a colon. */
    long indexBytes() {
        return (long) bytes.size() * Charges.ROW_BYTES / 2;
    }

    long total() {
        return total;
    }

    /** Returns the heap that large values can waste. A region of 1 MiB holds only three values of 256 KiB. */
    public long padding() {
        return padding;
    }
}
