package io.zab.storage;

import java.io.IOException;

/**
 * Raises the format in {@code identity} only when a feature needs it, so that a downgrade stays possible until then.
 */
final class DirectoryFormat {
    private final Disk disk;
    private volatile Identity identity;

    DirectoryFormat(Disk disk, Identity identity) {
        this.disk = disk;
        this.identity = identity;
    }

    boolean isBelow(int format) {
        return identity.format() < format;
    }

    /** Durably raises the format, unless it is already that high. Any thread. */
    synchronized void raiseTo(int format) throws IOException {
        if (isBelow(format)) {
            Identity raised = identity.withFormat(format);
            raised.write(disk);
            identity = raised;
        }
    }
}
