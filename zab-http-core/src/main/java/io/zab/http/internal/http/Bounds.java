package io.zab.http.internal.http;

import java.time.Duration;

/**
 * The resource bounds of an HTTP server.
 *
 * @param connections the most open connections; further clients replace idle ones
 * @param budgetBytes the size of each memory budget: for request bodies, for small responses and for large responses
 * @param upload how long a client may take to send a body, not counting the wait for memory
 * @param stall how long a client may make no progress while others wait for its memory or for a connection
 */
record Bounds(int connections, long budgetBytes, Duration upload, Duration stall) {
    /** A body of up to this size needs no budget, because the number of connections bounds the total. */
    static final int UNCOUNTED_BYTES = 8 * 1024;

    /** Responses of up to this size, such as the status, have their own budget and never wait behind large values. */
    static final int SMALL_BYTES = 128 * 1024;

    /** The unit in which responses are written and progress is measured. */
    static final int SLICE_BYTES = 32 * 1024;

    /** The most header lines of a request. */
    static final int HEADER_LINES = 100;

    /** The most distinct parameters of a query. */
    static final int PARAMETERS = 100;

    /** About twice what a connection can hold: the buffers of TLS and of the parser, and a request's head. */
    private static final long HEAP_PER_CONNECTION = 256 * 1024;

    /** Returns the default bounds. A budget is a small part of the heap, because the node copies each write. */
    static Bounds forHeap(long heapBytes) {
        long budget = Math.clamp(heapBytes / 32, 4L << 20, 64L << 20);
        int connections = Math.clamp(heapBytes / HEAP_PER_CONNECTION, 128, 2_048);
        return new Bounds(connections, budget, Duration.ofSeconds(10), Duration.ofSeconds(3));
    }

    /** Returns how many requests may wait for the cluster. The other connections remain for monitoring. */
    int waitingRequests() {
        return connections / 4 * 3;
    }

    /** Returns how many scrapes and other reads of monitoring may be in flight without a token. */
    int anonymousRequests() {
        return Math.ceilDiv(connections, 4);
    }

    /** Returns how many connections remain for new clients, and thus for probes. */
    int spareConnections() {
        return Math.ceilDiv(connections, 8);
    }
}
