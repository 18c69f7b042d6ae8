package io.zab.storage;

import io.zab.Zxid;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The open {@code meta} file. It is written by a step of {@link Housekeeping}, or by the log thread while there is
 * none.
 */
final class MetaWriter implements AutoCloseable {
    private final DiskFile file;
    private final AtomicLong syncs;
    private volatile Meta current;

    /** Whether both slots are equal except for the bound, so that losing either is harmless. */
    private boolean slotsMatch;

    MetaWriter(DiskFile file, Meta current, AtomicLong syncs) {
        this.file = file;
        this.current = current;
        this.syncs = syncs;
    }

    /** Returns the newest durable slot. Any thread. */
    Meta current() {
        return current;
    }

    /** Commits a change. The caller must have made everything that the slot refers to durable. */
    void write(Meta next) throws IOException {
        MetaFile.write(file, next);
        syncs.incrementAndGet();
        slotsMatch = next.differsOnlyInBound(current);
        current = next;
    }

    boolean proves(Zxid durable) {
        return slotsMatch && !current.bound().isBefore(durable);
    }

    void prove(Zxid durable) throws IOException {
        if (!proves(durable)) {
            write(current.withBound(durable));
        }
    }

    /** Whether a copy has taken the file's name, and lacks a later write. */
    boolean wasReplaced(Disk disk) throws IOException {
        return ReplacedFiles.lackWrite(disk, MetaFile.NAME, file, 0, file.size());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
