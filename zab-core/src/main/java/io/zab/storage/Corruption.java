package io.zab.storage;

import java.io.IOException;

/** Reports invalid content in the data directory that a crash cannot explain. */
final class Corruption extends IOException {
    private static final long serialVersionUID = 1;

    private final String file;
    private final long offset;
    private final String reason;

    Corruption(String file, long offset, String reason) {
        super(file + " is corrupt at offset " + offset + ": " + reason);
        this.file = file;
        this.offset = offset;
        this.reason = reason;
    }

    String file() {
        return file;
    }

    long offset() {
        return offset;
    }

    String reason() {
        return reason;
    }
}
