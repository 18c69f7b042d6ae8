package io.zab.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. */
public interface DiskFile extends AutoCloseable {
    /** Writes all of {@code bytes} at {@code position}; the file grows as needed. */
    void write(long position, ByteBuffer bytes) throws IOException;

    /** Reads until {@code bytes} is full or the file ends. Returns the number of bytes read, which is 0 at the end. */
    int read(long position, ByteBuffer bytes) throws IOException;

    /** The length in bytes. */
    long size() throws IOException;

    /** Truncates the file to {@code size} bytes, or extends it with zeros, allocating disk space where possible. */
    void setSize(long size) throws IOException;

    /** Fsyncs the file, making its content and length durable. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;

    /** Closes a file whose initialisation failed. An error from closing is added to {@code failure} as suppressed. */
    static void closeAfter(DiskFile file, Exception failure) {
        try {
            file.close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }
}
