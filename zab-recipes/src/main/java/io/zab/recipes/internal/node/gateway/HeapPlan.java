package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.node.HeapMonitor;

/**
 * Decides how much of a server's heap its clients may use. They borrow the capacity that the state does not use at present,
 * so the state's capacity does not depend on them.
 */
final class HeapPlan {
    private static final long MIB = 1 << 20;

    /** The objects of a connection with TLS. */
    private static final int CONNECTION_BYTES = 16 << 10;

    private final long heap;
    private final HeapMonitor state;

    HeapPlan(long heap, HeapMonitor state) {
        this.heap = heap;
        this.state = state;
    }

    /** Returns what the connections leave for subscriptions and requests. A full state refuses no connection. */
    private long pool(int connections) {
        long available = Math.min(heap / 2, state.freeBytes() + heap / 10);
        return Math.max(heap / 32, available - (long) connections * CONNECTION_BYTES);
    }

    long subscriptionBytes(int connections) {
        return pool(connections) / 4 * 3;
    }

    /** Returns the limit for commands, queries, answers and sockets. */
    long requestBytes(int connections, long subscribedBytes) {
        return Math.max(requestBytesMin(), pool(connections) - subscribedBytes);
    }

    long requestBytesMin() {
        return heap / 24;
    }

    String describe() {
        return "Clients may use " + pool(0) / MIB + " MiB of the heap of " + heap / MIB + " MiB. That falls to "
                + (heap / 128 * 3 + requestBytesMin()) / MIB + " MiB as the state fills up";
    }

    String remedy() {
        String larger = "start the server with -Xmx" + (heap / (32 * MIB) + 1) * 64 + "m";
        return state.freeBytes() < heap / 4 ? "remove data, or " + larger : larger;
    }
}
