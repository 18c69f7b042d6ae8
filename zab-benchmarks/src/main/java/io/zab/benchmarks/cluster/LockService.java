package io.zab.benchmarks.cluster;

/** The locks of three servers, with one client each. */
public interface LockService {
    /** Returns a new handle of a lock. */
    Cluster.Mutex mutex(int node, String name);
}
