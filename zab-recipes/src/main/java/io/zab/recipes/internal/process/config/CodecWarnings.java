package io.zab.recipes.internal.process.config;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.config.StoredEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once per key if one of zab's binary codecs has decoded what looks like text, or the reverse. The caller still gets
 * the value, because the bytes may only happen to look so. Any thread.
 */
final class CodecWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final int KEYS_MAX = 100;

    private final Set<String> warnedKeys = ConcurrentHashMap.newKeySet();

    /** Returns an equal entry that checks each codec which decodes it. */
    Entry checked(Entry entry) {
        return ((StoredEntry) entry).onDecode((codec, bytes) -> check(entry.key(), codec, bytes));
    }

    List<Entry> checked(List<Entry> entries) {
        return entries.stream().map(this::checked).toList();
    }

    Change checked(Change change) {
        return new Change(
                change.key(),
                change.revision(),
                change.before().map(this::checked),
                change.after().map(this::checked));
    }

    void check(String key, Codec<?> codec, byte[] bytes) {
        Class<?> type = codec.getClass();
        if (type.getPackageName().equals(Codec.class.getPackageName()) && isText(bytes)) {
            warn(
                    key,
                    "looks like text, but was read with a binary codec. Use TextCodecs for a value that is written as text");
        } else if (hasLengthPrefix(bytes) && type.getEnclosingClass() == TextCodecs.class) {
            warn(
                    key,
                    "looks like a value of Codec.strings(), but was read with TextCodecs. Use the same codec on both sides");
        }
    }

    private static boolean isText(byte[] bytes) {
        for (byte each : bytes) {
            if ((each < ' ' || each > '~') && each != '\n' && each != '\r') {
                return false;
            }
        }
        return bytes.length > 0;
    }

    private static boolean hasLengthPrefix(byte[] bytes) {
        return bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == bytes.length - Integer.BYTES;
    }

    private void warn(String key, String finding) {
        if (warnedKeys.size() < KEYS_MAX && warnedKeys.add(key)) {
            LOG.warn("The value of key {} is probably misread: it {}", Checks.quote(key), finding);
        }
    }
}
