package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.MalformedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and validates the groups in a segment file. */
final class Groups {
    private Groups() {}

    /** Returns the header at {@code position}, or null if there is no valid header. */
    static @Nullable GroupHeader headerAt(FileWindow window, long position) throws IOException {
        int available = window.load(position, GroupHeader.BYTES);
        return available < GroupHeader.BYTES
                ? null
                : GroupHeader.read(window.array(), window.offsetOf(position), available);
    }

    /** A batch and the file offset of its first byte. */
    record Placed(Batch batch, long position) {}

    /**
     * Reads the batches of the group at {@code position}, validating each one and checking them against the header.
     *
     * @param stop the last zxid to read; at or after the group's last zxid to read the whole group
     * @throws Corruption if validation fails
     */
    static List<Placed> read(String file, FileWindow window, long position, GroupHeader header, Zxid stop)
            throws IOException {
        List<Placed> found = new ArrayList<>();
        long at = position + GroupHeader.BYTES;
        long groupEnd = at + header.length();
        Zxid previous = header.previous();
        while (previous.isBefore(header.last()) && previous.isBefore(stop)) {
            Batch batch = batchAt(file, window, at, groupEnd, previous);
            found.add(new Placed(batch, at));
            previous = batch.last();
            at += batch.lengthBytes();
        }
        if (previous.isAfter(stop)) {
            throw new Corruption(
                    file, at, "the next segment starts at " + stop + ", within a batch that ends at " + previous);
        }
        if (!previous.isBefore(header.last())) {
            if (at != groupEnd || found.size() != header.batches() || !previous.equals(header.last())) {
                throw new Corruption(
                        file,
                        position,
                        "the group has " + found.size() + " batches up to " + previous
                                + " ending at offset " + at + ", but its header says " + header.batches() + ", "
                                + header.last()
                                + " and " + groupEnd);
            }
            checkZeros(file, window, at, GroupHeader.align(at));
        }
        return found;
    }

    /** Reads the batch at {@code position}, which must follow {@code previous}. */
    static Batch batchAt(String file, FileWindow window, long position, long groupEnd, Zxid previous)
            throws IOException {
        int claimed = claimedLength(file, window, position, groupEnd);
        if (window.load(position, claimed) < claimed) {
            throw new Corruption(file, position, "the file ends within a batch of " + claimed + " bytes");
        }
        Batch batch;
        try {
            batch = Batch.read(window.array(), window.offsetOf(position), claimed);
        } catch (MalformedBatchException e) {
            throw new Corruption(file, position, String.valueOf(e.getMessage()));
        }
        if (!batch.previous().equals(previous)) {
            throw new Corruption(
                    file, position, "the batch follows " + batch.previous() + " but should follow " + previous);
        }
        return batch;
    }

    /** Reads the length field of the batch at {@code position} and checks that it fits the group. */
    static int claimedLength(String file, FileWindow window, long position, long groupEnd) throws IOException {
        if (window.load(position, Integer.BYTES) < Integer.BYTES) {
            throw new Corruption(file, position, "the file ends where a batch was expected");
        }
        int claimed = ByteBuffer.wrap(window.array()).getInt(window.offsetOf(position));
        if (claimed < Batch.HEADER_BYTES || claimed > groupEnd - position) {
            throw new Corruption(
                    file,
                    position,
                    "a batch claims " + claimed + " bytes but its group has only " + (groupEnd - position) + " left");
        }
        return claimed;
    }

    private static void checkZeros(String file, FileWindow window, long from, long to) throws IOException {
        int available = window.load(from, (int) (to - from));
        if (window.isZero(from, available)) {
            return;
        }
        for (int i = 0; i < available; i++) {
            if (window.array()[window.offsetOf(from) + i] != 0) {
                throw new Corruption(file, from + i, "non-zero byte in the padding after a group");
            }
        }
    }
}
