package io.zab;

/**
 * The disk of this node has fallen below its reserve ({@link ZabNodeBuilder#diskReserve}), so it takes no proposals; reads go on. Not applied: try another
 * node, or again when there is room for the reserve and an eighth more. The node sees by itself that there is.
 */
public final class StorageLowException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public StorageLowException(String message) {
        super(message);
    }
}
