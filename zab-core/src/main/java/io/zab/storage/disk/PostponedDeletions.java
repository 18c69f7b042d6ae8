package io.zab.storage.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The obsolete files that wait until another program closes them. The next start finds those that are left. Thread-safe.
 *
 * <p>Segments are deleted oldest first, because versions up to 0.3.0 take a gap between them for corruption.
 */
final class PostponedDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(PostponedDeletions.class);

    /** With more files waiting, the order is given up, so that one reader cannot fill the disk. */
    static final int ORDERED_MAX = 32;

    interface Deleter {
        /** Returns false if the file is in use. */
        boolean tryDelete(String name) throws IOException;
    }

    private final Path root;
    private final Deleter deleter;

    /** Names sort by zxid. */
    private final SortedSet<String> names = new TreeSet<>();

    PostponedDeletions(Path root, Deleter deleter) {
        this.root = root;
        this.deleter = deleter;
    }

    synchronized void add(String name) throws IOException {
        boolean first = names.isEmpty();
        names.add(name);
        retry();
        if (first && !names.isEmpty()) {
            LOG.warn(
                    "{}: cannot delete the obsolete file {} yet, and will retry. If it stays, close the program that has"
                            + " it open, or check its permissions",
                    root,
                    name);
        }
    }

    /** Must be called before the name is used for new content. */
    synchronized void cancel(String name) {
        names.remove(name);
    }

    synchronized void retry() throws IOException {
        boolean olderSegmentStays = false;
        for (Iterator<String> waiting = names.iterator(); waiting.hasNext(); ) {
            String name = waiting.next();
            boolean segment = FileDisk.isSegment(name);
            if (segment && olderSegmentStays && names.size() <= ORDERED_MAX) {
                continue;
            }
            if (deleter.tryDelete(name)) {
                waiting.remove();
            } else {
                olderSegmentStays |= segment;
            }
        }
    }
}
