package io.zab.server.program;

/** Thrown when a command fails. The message is shown to the user. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    public CommandFailed(int status, String message) {
        super(message);
        this.status = status;
    }

    /** Returns the {@link ExitStatus} code. */
    public int status() {
        return status;
    }
}
