package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Zxid;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

/** The node detects a read error even if the state machine treats it as the end of the snapshot. */
class SnapshotRestoreTest {
    private static final Zxid ZXID = Zxid.of(1, 2);

    private final SnapshotRestore restore = new SnapshotRestore(ZXID, _ -> {});

    private static final class FailingDisk extends InputStream {
        @Override
        public int read() throws IOException {
            throw new IOException("thrown by a test");
        }

        @Override
        public int available() throws IOException {
            throw new IOException("thrown by a test");
        }

        @Override
        public long skip(long count) throws IOException {
            throw new IOException("thrown by a test");
        }
    }

    private interface Reading {
        void from(DataInputStream in) throws IOException;
    }

    private static void run(SnapshotRestore restore, InputStream file, Reading reading) throws IOException {
        SnapshotRestore.Target careless = (_, in, _) -> {
            try {
                reading.from(in);
            } catch (IOException _) {
                // Swallow it, as a careless state machine would.
            }
        };
        restore.run(careless, 1, 0, file, () -> file);
    }

    private void assertNoted(Reading reading) {
        SnapshotRestore each = new SnapshotRestore(ZXID, _ -> {});
        assertThatThrownBy(() -> run(each, new FailingDisk(), reading)).hasMessage("thrown by a test");
        assertThatThrownBy(each::stopOnReadError)
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("thrown by a test");
    }

    @Test
    void recordsErrorFromEveryReadMethod() {
        assertNoted(DataInputStream::readLong);
        assertNoted(in -> in.readFully(new byte[3]));
        assertNoted(in -> in.skipBytes(3));
        assertNoted(in -> in.skipNBytes(3));
        assertNoted(InputStream::readAllBytes);
        assertNoted(InputStream::available);
    }

    @Test
    void endOfStreamIsNotAFailure() throws IOException {
        run(restore, new ByteArrayInputStream(new byte[2]), in -> in.skipNBytes(5));

        assertThatCode(restore::stopOnReadError).doesNotThrowAnyException();
    }

    @Test
    void recordsAFailureToClose() {
        IOException error = new IOException("cannot delete the retired snapshot");
        InputStream in = new ByteArrayInputStream(new byte[0]) {
            @Override
            public void close() {
                throw new UncheckedIOException(error);
            }
        };
        assertThatThrownBy(() -> run(restore, in, InputStream::close)).hasMessageContaining("retired snapshot");
        assertThatThrownBy(restore::rethrowReadError).isSameAs(error);
    }
}
