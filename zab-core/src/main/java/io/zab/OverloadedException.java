package io.zab;

/**
 * This node has reached its {@linkplain ZabNodeBuilder#outstandingMax limit} of outstanding requests or payload bytes,
 * or the state machine's backlog is too long for the proposal to meet its deadline.
 *
 * <p>The proposal was not applied, or the read was not run. Treat this as backpressure and retry after some requests
 * have completed.
 */
public final class OverloadedException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public OverloadedException(String message) {
        super(message);
    }
}
