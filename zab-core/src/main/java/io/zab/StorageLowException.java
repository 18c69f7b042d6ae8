package io.zab;

/**
 * This node rejects proposals because its free disk space is below the {@linkplain ZabNodeBuilder#diskReserve reserve},
 * or because files of its data directory were deleted, truncated or replaced. Every node rejects them while such losses
 * leave too few reachable voters for a quorum. Reads and backups still work. A low disk also lets
 * acknowledgements pass, and small deletions in a record or the recipes.
 *
 * <p>The proposal was not applied. Retry on another node. If space is low, free some: this node accepts proposals again
 * once free space exceeds the reserve by one eighth.
 */
public final class StorageLowException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public StorageLowException(String message) {
        super(message);
    }
}
