package io.zab.recipes.internal.state.config;

import io.zab.recipes.internal.format.Namespace;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys in which locks that outlive a session are stored. Mount version 4 lets them use the reserve. */
public enum LockKey {
    /** The ttl of an HTTP client's lock, in milliseconds. Only servers write it, and they have no namespace. */
    MARKER(".locks/", "(\\d{3,6})"),
    /** The owner of a ShedLock lock, and its duration from the leader's time of the write. */
    SHEDLOCK("shedlock/locks/", "[0-9a-f-]{36} (P.{3,40})"),
    /** ShedLock writes this key and reads it back to learn the leader's time. */
    SHEDLOCK_CLOCK("shedlock/clock", "");

    private static final LockKey[] ALL = values();
    private static final Duration CLOCK_LIFETIME = Duration.ofSeconds(10);

    private final String prefix;
    private final Pattern format;

    LockKey(String prefix, String format) {
        this.prefix = prefix;
        this.format = Pattern.compile(format);
    }

    public static @Nullable LockKey of(String key) {
        int start = afterNamespace(key);
        for (LockKey kind : ALL) {
            if (key.startsWith(kind.prefix, kind == MARKER ? 0 : start)
                    && (kind != SHEDLOCK_CLOCK || key.length() == start + kind.prefix.length())) {
                return kind;
            }
        }
        return null;
    }

    private static int afterNamespace(String key) {
        int length = Namespace.nameIn(key).length();
        return length == 0 ? 0 : length + 1;
    }

    static boolean isMarker(String key) {
        return key.startsWith(MARKER.prefix);
    }

    public static String markerOf(String lock) {
        return MARKER.prefix + lock;
    }

    /** Returns the lock that a marker belongs to. */
    public String lockName(String key) {
        return key.substring(prefix.length());
    }

    /** Returns null if no lock has written this value. */
    @Nullable
    public Duration lifetime(byte[] value) {
        Matcher text = format.matcher(new String(value, StandardCharsets.UTF_8));
        if (!text.matches()) {
            return null;
        }
        try {
            return switch (this) {
                case MARKER -> Duration.ofMillis(Long.parseLong(text.group(1)));
                case SHEDLOCK -> Duration.parse(text.group(1));
                case SHEDLOCK_CLOCK -> CLOCK_LIFETIME;
            };
        } catch (DateTimeException _) {
            return null;
        }
    }
}
