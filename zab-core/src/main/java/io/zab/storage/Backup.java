package io.zab.storage;

import io.zab.message.SnapshotHeader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/** An open, verified backup: a {@link BackupFile}, or one that is put together from a cluster's folder. */
public interface Backup extends Closeable {
    SnapshotHeader header();

    /** The snapshot format of the state. */
    int format();

    /** Streams the state, and verifies it again. Each call opens another stream. */
    InputStream state() throws IOException;

    /** Returns the highest epoch that the backup's cluster is known to have used. It may exceed that of the zxid. */
    long highestEpoch() throws IOException;
}
