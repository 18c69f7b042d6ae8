package io.zab.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of an open database at one moment, which is what a killed process leaves. Immutable. */
final class FolderImage {
    private static final long BYTES_MAX = 64 << 20;
    private static final int ATTEMPTS = 5;

    /** The bytes are null for a folder. The key changes if a file is replaced. */
    private static final class Entry {
        final byte @Nullable [] bytes;
        final @Nullable Object key;

        Entry(byte @Nullable [] bytes, @Nullable Object key) {
            this.bytes = bytes;
            this.key = key;
        }
    }

    private final SortedMap<String, Entry> entries;

    private FolderImage(SortedMap<String, Entry> entries) {
        this.entries = entries;
    }

    /** Returns null if the files are too large, keep changing, or are locked against readers, as on Windows. */
    static @Nullable FolderImage of(Path folder) {
        FolderImage earlier = null;
        for (int i = 0; i < ATTEMPTS; i++) {
            // A background thread of the database may be writing, so two passes must agree.
            FolderImage image = tryRead(folder);
            if (image != null
                    && earlier != null
                    && image.entries.keySet().equals(earlier.entries.keySet())
                    && image.changedSince(earlier).isEmpty()) {
                return image;
            }
            earlier = image;
        }
        return null;
    }

    private static @Nullable FolderImage tryRead(Path folder) {
        SortedMap<String, Entry> entries = new TreeMap<>();
        long total = 0;
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.skip(1).toList()) {
                BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
                total += file.size();
                if (total > BYTES_MAX) {
                    return null;
                }
                byte[] bytes = file.isDirectory() ? null : Files.readAllBytes(path);
                entries.put(folder.relativize(path).toString(), new Entry(bytes, file.fileKey()));
            }
        } catch (IOException | UncheckedIOException _) {
            return null;
        }
        return new FolderImage(entries);
    }

    void writeTo(Path folder) {
        try {
            for (Map.Entry<String, Entry> entry : entries.entrySet()) {
                byte[] bytes = entry.getValue().bytes;
                Path path = folder.resolve(entry.getKey());
                var _ = bytes == null ? Files.createDirectories(path) : Files.write(path, bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy a database to " + folder, e);
        }
    }

    /** Returns the names of the files that both images have, with different contents. */
    List<String> changedSince(FolderImage earlier) {
        return entries.keySet().stream()
                .filter(name -> earlier.entries.containsKey(name) && !Arrays.equals(bytes(name), earlier.bytes(name)))
                .toList();
    }

    /** Returns this image with one file from another. */
    FolderImage with(String name, FolderImage other) {
        return with(name, other.bytes(name));
    }

    /** Returns how many bytes were appended to a file until the later image, or 0 if the file was replaced. */
    int appendedUntil(String name, FolderImage later) {
        byte[] old = bytes(name);
        byte[] grown = later.bytes(name);
        Object key = entries.getOrDefault(name, new Entry(null, null)).key;
        boolean same = key != null && key.equals(later.entries.getOrDefault(name, new Entry(null, null)).key);
        return same || Arrays.mismatch(old, grown) == old.length ? Math.max(0, grown.length - old.length) : 0;
    }

    /** Returns this image after the first {@code count} of those bytes were written. */
    FolderImage withAppended(String name, FolderImage later, int count) {
        byte[] old = bytes(name);
        byte[] torn = Arrays.copyOf(later.bytes(name), old.length + count);
        System.arraycopy(old, 0, torn, 0, old.length);
        return with(name, torn);
    }

    private FolderImage with(String name, byte[] bytes) {
        SortedMap<String, Entry> copy = new TreeMap<>(entries);
        copy.put(name, new Entry(bytes, null));
        return new FolderImage(copy);
    }

    private byte[] bytes(String name) {
        Entry entry = entries.get(name);
        return entry == null || entry.bytes == null ? new byte[0] : entry.bytes;
    }
}
