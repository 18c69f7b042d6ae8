package io.zab.http.internal.http;

/**
 * Bounds the requests that may wait for the cluster, for memory or for a thread. Probes and refusals wait for none of
 * them, so they are not counted. Thread-safe.
 */
final class RequestLimit {
    enum Kind {
        /** May wait for a quorum. */
        DATA,
        /** Needs no quorum, such as the status. */
        MONITORING,
        /** Like {@link #MONITORING}, but a read without a token, which anyone may have sent. */
        ANONYMOUS_MONITORING
    }

    private final Bounds bounds;
    private int all;
    private int anonymous;

    RequestLimit(Bounds bounds) {
        this.bounds = bounds;
    }

    /** Counts a request until {@link #release}, or returns false if too many are in flight. */
    synchronized boolean tryAcquire(Kind kind) {
        boolean monitorFits = all < bounds.connections() - bounds.spareConnections();
        boolean fits = switch (kind) {
            case DATA -> all < bounds.waitingRequests();
            case MONITORING -> monitorFits;
            case ANONYMOUS_MONITORING -> monitorFits && anonymous < bounds.anonymousRequests();
        };
        if (fits) {
            add(kind, 1);
        }
        return fits;
    }

    synchronized void release(Kind kind) {
        add(kind, -1);
    }

    private void add(Kind kind, int requests) {
        all += requests;
        anonymous += kind == Kind.ANONYMOUS_MONITORING ? requests : 0;
    }
}
