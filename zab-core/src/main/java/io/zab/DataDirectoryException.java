package io.zab;

/**
 * Thrown when the data directory cannot be used. It belongs to another node or cluster, is already in use, has a newer
 * format, or cannot be read or written.
 */
public final class DataDirectoryException extends StartException {
    private static final long serialVersionUID = 1;

    public DataDirectoryException(String message) {
        super(message);
    }

    public DataDirectoryException(String message, Throwable cause) {
        super(message, cause);
    }
}
