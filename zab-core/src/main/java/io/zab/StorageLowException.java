package io.zab;

/**
 * This node rejects proposals because its free disk space is below the {@linkplain ZabNodeBuilder#diskReserve reserve}.
 * Reads still work.
 *
 * <p>The proposal was not applied. Retry on another node, or free some space: this node accepts proposals again
 * automatically once free space exceeds the reserve by one eighth.
 */
public final class StorageLowException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public StorageLowException(String message) {
        super(message);
    }
}
