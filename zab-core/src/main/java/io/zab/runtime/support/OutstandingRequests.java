package io.zab.runtime.support;

/** The permits that admitted requests hold, for the code that reports them. Thread-safe. */
public interface OutstandingRequests {

    int requests();

    int localReads();

    long bytes();

    int requestsMax();

    long bytesMax();
}
