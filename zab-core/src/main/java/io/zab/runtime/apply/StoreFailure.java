package io.zab.runtime.apply;

/** The store failed on a thread other than the log thread. The message is for the operator. */
class StoreFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    StoreFailure(String what, Throwable cause) {
        super(what, cause);
    }
}
