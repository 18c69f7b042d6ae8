package io.zab;

/**
 * The proposal was sent to a leader, but its outcome is unknown. It may have been applied, or may still be applied
 * later, at most once.
 *
 * <p>Reading the state does not settle the outcome yet, so retry only if the request is idempotent. Otherwise, wait
 * until a later proposal from the same node has been applied, even one made after a restart. A node's proposals are
 * applied in order, so from then on this one can no longer be applied and the state shows whether it was.
 *
 * <p>The message says how far the proposal got.
 */
public final class OutcomeUnknownException extends ZabException {
    private static final long serialVersionUID = 1;

    public OutcomeUnknownException(String message) {
        super(message);
    }
}
