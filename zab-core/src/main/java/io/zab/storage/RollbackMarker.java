package io.zab.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The file {@code condemned}, which marks a directory as rolled back: older than other peers observed it to be (rule
 * B9). The next start quarantines the directory.
 *
 * <p>Only the file's existence matters, because a crash may leave it empty. Its text explains the reason to the
 * operator.
 */
final class RollbackMarker {
    static final String NAME = "condemned";
    private static final int MAX_BYTES = 64 * 1024;

    private RollbackMarker() {}

    /** Durably marks the directory as rolled back. */
    static void write(Disk disk, String reason) throws IOException {
        try (DiskFile file = disk.open(NAME, true)) {
            file.setSize(0);
            file.write(0, ByteBuffer.wrap((reason + "\n").getBytes(StandardCharsets.UTF_8)));
            file.sync();
        }
        disk.syncDirectory("");
    }

    static boolean exists(Disk disk) throws IOException {
        return disk.exists(NAME);
    }

    /** Returns the reason as one line. */
    static String read(Disk disk) throws IOException {
        try (DiskFile file = disk.open(NAME, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
            file.read(0, bytes);
            String reason = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).strip();
            return "the directory was rolled back to an older state than other peers observed"
                    + (reason.isEmpty() ? "" : ": " + reason);
        }
    }
}
