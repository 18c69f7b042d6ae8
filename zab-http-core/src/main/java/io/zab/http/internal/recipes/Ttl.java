package io.zab.http.internal.recipes;

/** The range of a ttl: how long a node keeps a lock or a worker for a client that does not renew it. */
public final class Ttl {
    public static final long MIN_MILLIS = 500;
    public static final long DEFAULT_MILLIS = 5_000;
    public static final long MAX_MILLIS = 600_000;

    private Ttl() {}
}
