package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.MalformedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and validates the groups in a segment file. */
final class Groups {
    private Groups() {}

    /** Returns the header at {@code position}, or null if there is no valid header. */
    static @Nullable GroupHeader headerAt(FileWindow window, long position, SegmentName segment) throws IOException {
        return window.load(position, GroupHeader.BYTES) < GroupHeader.BYTES
                ? null
                : GroupHeader.read(window.peek(), window.offsetOf(position), segment);
    }

    /** Returns the offset of the first valid header at or after {@code from}, or -1 if there is none. */
    static long nextHeader(FileWindow window, long from, SegmentName segment) throws IOException {
        for (long at = GroupHeader.align(from); window.load(at, 1) > 0; at = GroupHeader.align(at + 1)) {
            if (headerAt(window, at, segment) != null) {
                return at;
            }
        }
        return -1;
    }

    /** Whether nothing at or after {@code position} shows that a group was written there. */
    static boolean endAt(FileWindow window, long position, SegmentName segment) throws IOException {
        return segment.isRecycled() ? nextHeader(window, position, segment) < 0 : window.isZeroFrom(position);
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
        forEach(file, window, position, header, stop, found::add);
        return found;
    }

    /** Like {@link #read}, but keeps no batch. The reader gets each one before the rest of the group is validated. */
    static void forEach(
            String file, FileWindow window, long position, GroupHeader header, Zxid stop, Consumer<Placed> reader)
            throws IOException {
        GroupHeader.BatchCheck check = new GroupHeader.BatchCheck(header.salt());
        long at = position + GroupHeader.BYTES;
        long groupEnd = at + header.length();
        Zxid previous = header.previous();
        while (previous.isBefore(header.last()) && previous.isBefore(stop)) {
            Batch batch = batchAt(file, window, at, groupEnd, previous);
            check.add(batch);
            reader.accept(new Placed(batch, at));
            previous = batch.last();
            at += batch.lengthBytes();
        }
        if (previous.isAfter(stop)) {
            throw new Corruption(
                    file, at, "the next segment starts at " + stop + ", within a batch that ends at " + previous);
        }
        if (!previous.isBefore(header.last())) {
            if (at != groupEnd || !previous.equals(header.last())) {
                throw new Corruption(
                        file,
                        position,
                        "the group has batches up to " + previous + " ending at offset " + at + ", but its header says "
                                + header.last() + " and " + groupEnd);
            }
            if (check.value() != header.batchCheck()) {
                throw new Corruption(
                        file, position, "the group's " + check.count() + " batches do not match its header");
            }
            checkZeros(file, window, at, GroupHeader.align(at));
        }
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
