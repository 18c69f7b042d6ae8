package io.zab;

/**
 * The node was closed, or stopped after a failure, before the proposal was sent to a leader or before the read ran. The
 * proposal was not applied, or the read was not run.
 */
public final class NodeClosedException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public NodeClosedException(String message) {
        super(message);
    }
}
