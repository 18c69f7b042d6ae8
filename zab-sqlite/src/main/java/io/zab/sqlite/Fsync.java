package io.zab.sqlite;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;

/** The fsyncs that this module adds to SQLite's own. Tests delay and fail them. */
interface Fsync {
    Fsync REAL = (_, channel) -> channel.force(true);

    void force(Path file, AsynchronousFileChannel channel) throws IOException;
}
