package io.zab.runtime.layout;

import io.zab.Zxid;
import io.zab.codec.CodecLayout;
import io.zab.storage.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads the files in which zab 0.17.0 keeps the layouts of its snapshots. A file that cannot be used fails nothing. */
public final class OldLayoutFiles {
    private static final String PREFIX = "snapshot-layout-";

    /** Opens a stream on a snapshot's state. */
    public interface State {
        InputStream open() throws IOException;
    }

    private final Disk disk;
    private final LayoutFiles files;

    public OldLayoutFiles(Disk disk, Consumer<String> warnings) {
        this.disk = disk;
        this.files = new LayoutFiles(disk, warnings);
    }

    /** Deletes the files whose snapshots are gone. */
    public void deleteOutdated() {
        try {
            for (String name : disk.list("")) {
                if (name.startsWith(PREFIX)
                        && disk.list("snapshots").stream()
                                .noneMatch(snapshot -> (PREFIX + snapshot).startsWith(name + "."))) {
                    disk.delete(name);
                }
            }
        } catch (IOException e) {
            files.warnOfError(PREFIX + "*", e);
        }
    }

    /** Returns the layouts of the snapshot that {@code state} opens. A file names no mounts, so all count as the given one's. */
    public StoredLayouts load(Zxid zxid, State state, int mount) throws IOException {
        String name = PREFIX + HexFormat.of().toHexDigits(zxid.value());
        List<StoredLayouts.Entry> entries = new ArrayList<>();
        long checksum;
        try {
            String[] parts = files.readText(name).split("\n\n", -1);
            checksum = Long.parseLong(parts[0]);
            for (int i = 1; i < parts.length; i++) {
                int end = Math.max(0, parts[i].indexOf('\n'));
                entries.add(new StoredLayouts.Entry(
                        mount, parts[i].substring(0, end), CodecLayout.parse(parts[i].substring(end))));
            }
        } catch (IOException e) {
            files.warnOfError(name, e);
            return StoredLayouts.NONE;
        } catch (IllegalArgumentException _) {
            return StoredLayouts.NONE;
        }
        // A snapshot from another node may have replaced the one that this node wrote at the same position.
        CRC32C actual = new CRC32C();
        try (InputStream in = new CheckedInputStream(state.open(), actual)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return actual.getValue() == checksum ? new StoredLayouts(entries) : StoredLayouts.NONE;
    }
}
