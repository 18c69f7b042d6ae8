package io.zab.runtime.continuous;

import io.zab.Zxid;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/** How far to read a cluster's backups. */
public sealed interface Moment {
    /** The last record that the files are known to hold. It is refused if a gap comes first. */
    Moment END = new End();

    record End() implements Moment {
        @Override
        public String toString() {
            return "their end";
        }
    }

    /** Up to and including this record. */
    record AtZxid(Zxid zxid) implements Moment {
        @Override
        public String toString() {
            return zxid.toString();
        }
    }

    /** Up to the first record whose leader time is later. */
    record AtTime(Instant time) implements Moment {
        boolean isBefore(long millis) {
            return time.isBefore(Instant.ofEpochMilli(millis));
        }

        @Override
        public String toString() {
            return time.toString();
        }
    }

    /** @throws IllegalArgumentException unless the text is a zxid, or a time with its offset */
    static Moment parse(String text) {
        String trimmed = text.strip();
        if (trimmed.matches("[0-9]+:[0-9]+")) {
            return new AtZxid(Zxid.parse(trimmed));
        }
        try {
            // RFC 3339 allows a space before the time, and "date --rfc-3339" prints one.
            return new AtTime(OffsetDateTime.parse(trimmed.replace(' ', 'T').replace(',', '.'))
                    .toInstant());
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is neither a zxid, such as 3:17, nor a time with its offset, such as"
                            + " 2027-01-10T02:00:00Z or 2027-01-10T03:00:00+01:00",
                    e);
        }
    }
}
