package io.zab.storage;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The start of a snapshot of format 5, which names a database's folder in place of its bytes. Data of {@code innerFormat} follows,
 * in which that mount's section is empty. Such a snapshot is useless without the folder, so it never leaves its directory.
 *
 * <pre>
 *   0 int mount id    4 the folder's id    20 int inner format, 2 or 3
 * </pre>
 */
public record Checkpoint(int mount, UUID folder, int innerFormat) {
    public static final int SNAPSHOT_FORMAT = 5;

    /** The folder in a data directory that holds the databases' folders. */
    public static final String STATE_FOLDER = "state";

    /** Follows a folder's id in the name of the file that marks it as zab's, and holds the zxid of its last checkpoint. */
    public static final String MARKER_SUFFIX = ".checkpoint";

    public void write(DataOutputStream out) throws IOException {
        out.writeInt(mount);
        out.writeLong(folder.getMostSignificantBits());
        out.writeLong(folder.getLeastSignificantBits());
        out.writeInt(innerFormat);
    }

    public static Checkpoint read(DataInputStream in) throws IOException {
        return new Checkpoint(in.readInt(), new UUID(in.readLong(), in.readLong()), in.readInt());
    }

    /** Returns the snapshot that a store was opened with, if it is a checkpoint. */
    public static @Nullable Checkpoint recoveredBy(Store store) throws IOException {
        var base = store.recovered().snapshot();
        if (base == null || store.snapshotFormat(base.zxid()) != SNAPSHOT_FORMAT) {
            return null;
        }
        try (DataInputStream in = store.openSnapshot(base.zxid())) {
            return read(in);
        }
    }
}
