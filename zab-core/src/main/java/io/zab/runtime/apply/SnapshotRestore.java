package io.zab.runtime.apply;

import io.zab.Zxid;
import io.zab.runtime.mount.SnapshotSection;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One restore of a snapshot. It records disk errors, so that a state machine neither hides them nor is blamed for them. */
public final class SnapshotRestore {
    private static final long MIB = 1 << 20;

    /** An operation on the disk. */
    public interface Access<T> {
        T get() throws IOException;
    }

    /** Has the contract of {@link io.zab.runtime.mount.MountTable#restore}. */
    public interface Target {
        void restore(int format, DataInputStream in, SnapshotSection.Source again) throws IOException;
    }

    private final Zxid zxid;
    private final Consumer<String> progress;
    private @Nullable IOException readError;

    /** @param progress receives how much has been read, at the start and after each MiB */
    public SnapshotRestore(Zxid zxid, Consumer<String> progress) {
        this.zxid = zxid;
        this.progress = progress;
    }

    /** Restores the state machines. It closes {@code state}. A {@code fileBytes} of 0 reports no progress. */
    public void run(Target machines, int format, long fileBytes, InputStream state, Access<InputStream> again)
            throws IOException {
        try (DataInputStream in = new DataInputStream(new Input(state, fileBytes))) {
            machines.restore(format, in, () -> new DataInputStream(new Input(track(again), 0)));
        }
        rethrowReadError(); // The state machine may have swallowed it.
    }

    /** Runs an operation, and records its failure. */
    public <T> T track(Access<T> access) throws IOException {
        try {
            return access.get();
        } catch (IOException e) {
            throw record(e);
        }
    }

    private IOException record(IOException e) {
        readError = Objects.requireNonNullElse(readError, e);
        return e;
    }

    /** Throws the first disk error, if there was one. */
    public void rethrowReadError() throws IOException {
        if (readError != null) {
            throw readError;
        }
    }

    /** Like {@link #rethrowReadError}, with the failure that stops a running node. */
    public void stopOnReadError() {
        if (readError != null) {
            throw new StoreFailure(
                    "the snapshot at " + zxid + " cannot be read: " + readError
                            + ". Check the disk and file system, then restart. If files are corrupt, the restart"
                            + " quarantines them and this node fetches the state from the others",
                    readError);
        }
    }

    private final class Input extends FilterInputStream {
        private final long fileMib;
        private long bytes;
        private long nextReportBytes;

        Input(InputStream in, long fileBytes) {
            super(in);
            fileMib = Math.ceilDiv(fileBytes, MIB);
            count(0);
        }

        // The two reads run for every field of a snapshot, so they avoid the boxing of track.
        @Override
        public int read() throws IOException {
            try {
                int value = in.read();
                count(value < 0 ? 0 : 1);
                return value;
            } catch (IOException e) {
                throw record(e);
            }
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                return (int) count(in.read(target, offset, length));
            } catch (IOException e) {
                throw record(e);
            }
        }

        @Override
        public int available() throws IOException {
            return track(in::available);
        }

        @Override
        public long skip(long length) throws IOException {
            return count(track(() -> in.skip(length)));
        }

        @Override
        public void close() throws IOException {
            try {
                in.close();
            } catch (IOException e) {
                throw record(e);
            } catch (UncheckedIOException e) {
                // The last reader of a retired snapshot deletes it.
                throw record(Objects.requireNonNull(e.getCause()));
            }
        }

        private long count(long read) {
            bytes += Math.max(0, read);
            if (bytes >= nextReportBytes && fileMib > 0) {
                nextReportBytes = (bytes / MIB + 1) * MIB;
                progress.accept("restoring snapshot " + zxid + ": " + bytes / MIB + " of " + fileMib + " MiB");
            }
            return read;
        }
    }
}
