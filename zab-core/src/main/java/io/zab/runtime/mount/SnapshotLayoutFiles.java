package io.zab.runtime.mount;

import io.zab.Codec;
import io.zab.Zxid;
import io.zab.codec.CodecLayout;
import io.zab.storage.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Keeps the layouts with which this node wrote each of its snapshots, and refuses to read one with a changed layout. A file
 * that cannot be used fails neither a snapshot nor a restore.
 */
public final class SnapshotLayoutFiles {
    private static final String PREFIX = "snapshot-layout-";

    private final Disk disk;
    private final LayoutFiles files;

    public SnapshotLayoutFiles(Disk disk, Consumer<String> warnings) {
        this.disk = disk;
        this.files = new LayoutFiles(disk, warnings);
    }

    /** Stores the layouts of a snapshot whose state has this CRC32C, and deletes those of the deleted snapshots. */
    void store(Zxid zxid, long checksum, Set<Class<?>> types) {
        if (types.isEmpty()) {
            return;
        }
        Set<String> entries = new TreeSet<>();
        types.forEach(type -> entries.add(type.getName() + "\n" + layoutOf(type)));
        try {
            files.write(nameOf(zxid), checksum + "\n\n" + String.join("\n", entries));
            List<String> snapshots = disk.list("snapshots");
            for (String name : disk.list("")) {
                if (name.startsWith(PREFIX)
                        && snapshots.stream().noneMatch(snapshot -> (PREFIX + snapshot).startsWith(name + "."))) {
                    disk.delete(name);
                }
            }
        } catch (IOException e) {
            files.warnOfError(nameOf(zxid), e);
        }
    }

    /** Returns the check for a restore of the stored snapshot that {@code state} opens. */
    SnapshotLayouts load(Zxid zxid, SnapshotSection.Source state) {
        String name = nameOf(zxid);
        try {
            String[] entries = files.readText(name).split("\n\n", -1);
            long checksum = Long.parseLong(entries[0]);
            Map<String, CodecLayout> stored = new HashMap<>();
            for (int i = 1; i < entries.length; i++) {
                int end = Math.max(0, entries[i].indexOf('\n'));
                stored.put(entries[i].substring(0, end), CodecLayout.parse(entries[i].substring(end)));
            }
            return new SnapshotLayouts(type -> {
                List<String> changes = misreadings(stored, type);
                return changes.isEmpty() || !hasChecksum(state, checksum)
                        ? Optional.empty()
                        : Optional.of(type.getName() + " has changed since the snapshot was written, so this release"
                                + " would misread it. Go back to the previous release. " + String.join(". ", changes)
                                + ". If this release is the correct one, delete the file " + name + " in "
                                + disk.describe());
            });
        } catch (IOException e) {
            files.warnOfError(name, e);
        } catch (IllegalArgumentException missingOrMalformed) {
            // The snapshot stays unchecked.
        }
        return new SnapshotLayouts();
    }

    private static List<String> misreadings(Map<String, CodecLayout> stored, Class<?> type) {
        CodecLayout before = stored.get(type.getName());
        CodecLayout now = layoutOf(type);
        // A renamed record may have taken the name of another one.
        return before == null
                        || stored.values().stream()
                                .anyMatch(each -> contentOf(each).equals(contentOf(now)))
                ? List.of()
                : LayoutFiles.misreadings(before, now);
    }

    /** Omits the first line, which has the record's name. */
    private static List<String> contentOf(CodecLayout layout) {
        return layout.toString().lines().skip(1).toList();
    }

    /** A snapshot from another node may have replaced the one that this node wrote at the same position. */
    private static boolean hasChecksum(SnapshotSection.Source state, long checksum) {
        CRC32C actual = new CRC32C();
        try (InputStream in = new CheckedInputStream(state.open(), actual)) {
            in.transferTo(OutputStream.nullOutputStream());
            return actual.getValue() == checksum;
        } catch (IOException e) {
            return false; // The source has recorded the error, and the restore fails with it.
        }
    }

    private static CodecLayout layoutOf(Class<?> type) {
        return CodecLayout.of(Codec.records(type)).orElseThrow();
    }

    private static String nameOf(Zxid zxid) {
        return PREFIX + HexFormat.of().toHexDigits(zxid.value());
    }
}
