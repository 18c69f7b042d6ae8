package io.zab.runtime.apply;

import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records disk errors while the state machine reads a snapshot, so that they are not blamed on the state machine. */
public final class ReadErrorTracker {
    private @Nullable IOException first;

    /** An operation on the disk. */
    public interface Access<T> {
        T get() throws IOException;
    }

    /** Runs an operation, and records its failure. */
    public <T> T track(Access<T> access) throws IOException {
        try {
            return access.get();
        } catch (IOException e) {
            throw recordFailure(e);
        }
    }

    /** Opens a stream, and records a failure to open or read it. */
    public DataInputStream open(Access<InputStream> source) throws IOException {
        return new DataInputStream(wrap(track(source)));
    }

    /** Wraps a stream to record its first failure. */
    public InputStream wrap(InputStream in) {
        return new FilterInputStream(in) {
            @Override
            public int read() throws IOException {
                try {
                    return super.read();
                } catch (IOException e) {
                    throw recordFailure(e);
                }
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                try {
                    return super.read(bytes, offset, length);
                } catch (IOException e) {
                    throw recordFailure(e);
                }
            }

            @Override
            public int available() throws IOException {
                try {
                    return super.available();
                } catch (IOException e) {
                    throw recordFailure(e);
                }
            }

            @Override
            public long skip(long count) throws IOException {
                try {
                    return super.skip(count);
                } catch (IOException e) {
                    throw recordFailure(e);
                }
            }

            @Override
            public void close() throws IOException {
                try {
                    super.close();
                } catch (IOException e) {
                    throw recordFailure(e);
                } catch (UncheckedIOException e) {
                    // The last reader of a retired snapshot deletes it.
                    throw recordFailure(Objects.requireNonNull(e.getCause()));
                }
            }
        };
    }

    private IOException recordFailure(IOException e) {
        if (first == null) {
            first = e;
        }
        return e;
    }

    /** Throws the first read error, if there was one. */
    public void rethrow() throws IOException {
        if (first != null) {
            throw first;
        }
    }

    /** Throws if reading the snapshot at {@code zxid} failed. */
    public void rethrow(Zxid zxid) {
        if (first != null) {
            throw new StoreFailure(
                    "the snapshot at " + zxid + " cannot be read: " + first
                            + ". Check the disk and file system, then restart. If files are corrupt, the restart"
                            + " quarantines them and this node fetches the state from the others",
                    first);
        }
    }
}
