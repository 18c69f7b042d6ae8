package io.zab.storage;

import io.zab.Zxid;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file name of a segment: {@code log/<start>-<generation>.log}, or {@code log/<start>-<generation>-<salt>.log} if
 * its file is recycled. A spare is {@code log/next-<salt>.log}. Start and salt have 16 hex digits.
 *
 * @param start the zxid before the segment's first record
 * @param generation the generation of all its groups
 * @param salt the random number that marks the groups of this use of a recycled file, or {@link #NO_SALT}
 * @param namedAsSpare whether a crash has left the segment under the name of the spare that it took over
 */
record SegmentName(Zxid start, long generation, long salt, boolean namedAsSpare) {
    static final String FOLDER = "log";
    static final long NO_SALT = 0;

    private static final Pattern FORM =
            Pattern.compile("([0-7][0-9a-f]{15})-([0-9]{1,18})(?:-(?!0{16})([0-9a-f]{16}))?\\.log");
    private static final Pattern SPARE_FORM = Pattern.compile("next-([0-9a-f]{16})\\.log");

    /** Names a segment in a new file. */
    SegmentName(Zxid start, long generation) {
        this(start, generation, NO_SALT, false);
    }

    /** Parses a file name, or returns null if it is not a segment name. */
    static @Nullable SegmentName parse(String name) {
        Matcher matcher = FORM.matcher(name);
        if (!matcher.matches()) {
            return null;
        }
        return new SegmentName(
                new Zxid(Long.parseLong(matcher.group(1), 16)),
                Long.parseLong(matcher.group(2)),
                matcher.group(3) == null ? NO_SALT : HexFormat.fromHexDigitsToLong(matcher.group(3)),
                false);
    }

    /** Returns the salt in the file name of a spare, or {@link #NO_SALT} for any other name. */
    static long parseSpare(String name) {
        Matcher matcher = SPARE_FORM.matcher(name);
        return matcher.matches() ? HexFormat.fromHexDigitsToLong(matcher.group(1)) : NO_SALT;
    }

    static String sparePath(long salt) {
        return FOLDER + "/next-" + HexFormat.of().toHexDigits(salt) + ".log";
    }

    /** Whether stale bytes follow the segment's groups, instead of zeros. */
    boolean isRecycled() {
        return salt != NO_SALT;
    }

    SegmentName renamed() {
        return new SegmentName(start, generation, salt, false);
    }

    boolean startsAt(Zxid zxid, long inGeneration) {
        return start.equals(zxid) && generation == inGeneration;
    }

    String path() {
        if (namedAsSpare) {
            return sparePath(salt);
        }
        return FOLDER + "/" + HexFormat.of().toHexDigits(start.value()) + "-" + generation
                + (isRecycled() ? "-" + HexFormat.of().toHexDigits(salt) : "") + ".log";
    }
}
