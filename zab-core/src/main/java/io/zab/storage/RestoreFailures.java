package io.zab.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.Arrays;

/** Explains why a state machine's {@code restore} failed, for the node and the testkit. */
public final class RestoreFailures {
    private static final int CAUSES_MAX = 16;

    private RestoreFailures() {}

    /** Returns the failure of a {@code restore} that returned before the end of its snapshot. */
    public static IOException unread(String machine, long bytes) {
        return new IOException(machine + " left " + bytes + " bytes of its snapshot unread. Read everything that"
                + " writeTo wrote, or skip the bytes that you ignore on purpose");
    }

    /** Returns the exception, followed by its likely cause if it is the end of the snapshot. */
    public static String explain(Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
            if (cause instanceof EOFException || cause instanceof BufferUnderflowException) {
                boolean compressed = Arrays.stream(cause.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().startsWith("java.util.zip."));
                return thrown
                        + (compressed
                                ? ". The compressed data is incomplete, so writeTo probably did not finish or close its"
                                        + " compressing stream"
                                : ". restore reads more than the snapshot holds. Either the snapshot is older than a new"
                                        + " field, which needs @Since or a format version, or writeTo omits a field or does"
                                        + " not flush a stream of its own");
            }
        }
        return thrown.toString();
    }
}
