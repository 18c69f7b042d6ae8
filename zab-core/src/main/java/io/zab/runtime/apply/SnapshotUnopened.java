package io.zab.runtime.apply;

/** A snapshot could not be opened. The state machine is untouched, and a newer snapshot may have replaced the file. */
final class SnapshotUnopened extends StoreFailure {
    private static final long serialVersionUID = 1;

    SnapshotUnopened(String what, Exception cause) {
        super(what, cause);
    }
}
