package io.zab.concurrent;

/** Tells the owner of a request that its caller may never return for the grant. Any thread may call it. */
public interface GrantListener {
    /** A thread's timed wait for the request has expired. */
    void onExpiredWait();

    /** No thread and no stage waits for the incomplete future any more. The call may be repeated. */
    void onAbandoned();

    /** The caller has given up a wait or a stage, but the future has its result. The call may be repeated. */
    void onGivenUpAfterGrant();
}
