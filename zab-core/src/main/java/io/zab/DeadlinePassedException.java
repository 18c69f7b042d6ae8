package io.zab;

/**
 * The deadline passed before the proposal was sent to a leader, or before the read could run.
 *
 * <p>For a proposal, there was no leader or the leader was not accepting more requests. The proposal was not applied
 * and is safe to retry.
 */
public final class DeadlinePassedException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public DeadlinePassedException(String message) {
        super(message);
    }
}
