package io.zab.server.zookeeper.export;

import java.io.IOException;

/** Thrown when an export is refused. The message is shown to the operator. */
final class ExportException extends IOException {
    private static final long serialVersionUID = 1;

    ExportException(String problem, String remedy) {
        super("Cannot export: " + problem + ". Nothing was written. " + remedy);
    }

    /** Returns the exception for files that may lack committed data. */
    static ExportException corrupt(String problem) {
        return new ExportException(problem, "Export another server of the ensemble, or restore this one's files");
    }
}
