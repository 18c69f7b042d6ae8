package io.zab.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Detects that another program has put a copy in the place of an open file, so that later writes miss the directory. */
final class ReplacedFiles {
    /** It covers both slots of {@code meta}. */
    private static final int COMPARED_BYTES = 8192;

    private ReplacedFiles() {}

    /**
     * Returns whether the file under this name lacks the last write to the open one. A changed key alone is no proof, because
     * some file systems change keys.
     *
     * @param from where that write, or a part that identifies it, begins
     * @param to where the synced data ends
     */
    static boolean lackWrite(Disk disk, String name, DiskFile open, long from, long to) throws IOException {
        if (!disk.isReplaced(name)) {
            return false;
        }
        int length = (int) Math.min(COMPARED_BYTES, to - from);
        try (DiskFile named = disk.peek(name)) {
            // The end alone could be zeros, as in the preallocated part of the copy.
            return !read(named, from, length).equals(read(open, from, length))
                    || !read(named, to - length, length).equals(read(open, to - length, length));
        }
    }

    private static ByteBuffer read(DiskFile file, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(position, bytes);
        return bytes.flip();
    }
}
