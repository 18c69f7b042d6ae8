package io.zab.recipes.internal.format.config;

import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.format.Charges;
import java.util.Optional;

/**
 * One version of a key.
 *
 * @param present false for a deletion
 * @param session the owner of an ephemeral key; else 0
 * @param registration the registration that wrote it, unique within its author; else 0
 */
public record Version(
        boolean present, byte[] value, long revision, int author, long timeMillis, long session, long registration) {
    public static final Version ABSENT = deletion(0);

    public static Version deletion(long revision) {
        return new Version(false, new byte[0], revision, 0, 0, 0, 0);
    }

    public long charge() {
        return Charges.ROW_BYTES / 4 + (long) value.length;
    }

    public Optional<Entry> toEntry(String key) {
        return present ? Optional.of(new StoredEntry(key, this)) : Optional.empty();
    }
}
