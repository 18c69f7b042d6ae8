package io.zab;

/**
 * The payload exceeds the cluster's {@linkplain ZabNodeBuilder#payloadBytesMax size limit}. The proposal was not
 * applied, and a retry would fail in the same way.
 */
public final class PayloadTooLargeException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public PayloadTooLargeException(String message) {
        super(message);
    }
}
