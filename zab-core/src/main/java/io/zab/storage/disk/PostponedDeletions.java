package io.zab.storage.disk;

import io.zab.concurrent.RelayedLogger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;

/** The obsolete files that wait until another program closes them. The next start finds those that are left. Thread-safe. */
final class PostponedDeletions {
    private static final Logger LOG = RelayedLogger.of(PostponedDeletions.class);

    interface Deleter {
        /** Returns false if the file is in use. */
        boolean tryDelete(String name) throws IOException;
    }

    private final Path root;
    private final Deleter deleter;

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
        for (Iterator<String> waiting = names.iterator(); waiting.hasNext(); ) {
            if (deleter.tryDelete(waiting.next())) {
                waiting.remove();
            }
        }
    }
}
