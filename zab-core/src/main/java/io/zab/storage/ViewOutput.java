package io.zab.storage;

import io.zab.Snapshot;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The stream to which the application writes a snapshot or a backup. It rejects all writes once one has failed, because
 * a {@link java.io.PrintStream} swallows errors and later writes would follow a gap.
 */
public final class ViewOutput extends OutputStream {
    private static final long SPACE_CHECK_BYTES = 1 << 20;

    /** Throws to abandon the file. */
    public interface Check {
        void run() throws IOException;

        default Check and(Check next) {
            return () -> {
                run();
                next.run();
            };
        }
    }

    private final OutputStream file;
    private final Check cancelCheck;
    private final Check spaceCheck;
    private long bytesSinceSpaceCheck;
    private long written;
    private @Nullable Throwable failure;

    private ViewOutput(OutputStream file, Check cancelCheck, Check spaceCheck) {
        this.file = file;
        this.cancelCheck = cancelCheck;
        this.spaceCheck = spaceCheck;
    }

    /**
     * Writes a view and closes the file. If the file is incomplete, this throws even if the application noticed no
     * error, and the caller must release the file.
     *
     * @param cancelCheck runs before each chunk, and at the end
     * @param spaceCheck runs once per MiB
     * @return the number of bytes that the view wrote
     */
    public static long writeView(Snapshot view, OutputStream file, Check cancelCheck, Check spaceCheck)
            throws IOException {
        ViewOutput output = new ViewOutput(file, cancelCheck, spaceCheck);
        DataOutputStream out = new BufferedOutput(output);
        view.writeTo(out);
        // If the application closed the stream and then wrote more, flushing exposes the error.
        out.flush();
        output.requireComplete();
        file.close();
        cancelCheck.run();
        return output.written;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        requireComplete();
        try {
            for (int left = length; left > 0; left -= SnapshotFormat.CHUNK_BYTES) {
                int count = Math.min(left, SnapshotFormat.CHUNK_BYTES);
                cancelCheck.run();
                bytesSinceSpaceCheck += count;
                written += count;
                if (bytesSinceSpaceCheck >= SPACE_CHECK_BYTES) {
                    bytesSinceSpaceCheck = 0;
                    spaceCheck.run();
                }
                file.write(bytes, offset + length - left, count);
            }
        } catch (Throwable t) {
            failure = t;
            throw t;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } catch (Throwable t) {
            failure = t;
            throw t;
        }
    }

    private void requireComplete() throws IOException {
        if (failure != null) {
            throw new IOException("an earlier write failed: " + failure, failure);
        }
    }
}
