package io.zab;

/**
 * The proposal was not applied and never will be, or the read was not run.
 *
 * <p>Retrying is safe. The message says whether to retry on this node or on another one.
 */
public class NotAppliedException extends ZabException {
    private static final long serialVersionUID = 1;

    public NotAppliedException(String message) {
        super(message);
    }
}
