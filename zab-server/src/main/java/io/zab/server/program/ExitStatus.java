package io.zab.server.program;

/** The program's exit codes. */
public final class ExitStatus {
    public static final int DONE = 0;
    /** The request was rejected or failed. */
    public static final int FAILED = 1;

    public static final int MISUSED = 2;
    public static final int NO_QUORUM = 3;
    public static final int DATA_UNUSABLE = 4;

    private ExitStatus() {}
}
