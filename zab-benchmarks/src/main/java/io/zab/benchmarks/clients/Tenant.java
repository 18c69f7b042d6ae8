package io.zab.benchmarks.clients;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** One client of either system, as the row {@code isolation} uses it. It ends with its JVM. */
interface Tenant {
    /** The number of keys in a namespace. */
    int KEYS = 500;

    enum Product {
        ZAB("zab"),
        CURATOR("Curator");

        final String label;

        Product(String label) {
            this.label = label;
        }

        Tenant connect(int port, String namespace) throws Exception {
            return this == ZAB ? new ZabTenant(port, namespace) : new CuratorTenant(port, namespace);
        }
    }

    /** A granted lock. Only the thread that acquired it may use it. */
    interface Grant {
        /** Returns whether the client has had the lock all the time, and the servers agree. */
        boolean isKept() throws Exception;

        void release() throws Exception;
    }

    Grant acquire(String lock) throws Exception;

    /** Runs an exclusive task at every full second, and skips a run once the next is due. The task gets its Unix second. */
    void runEverySecond(LongConsumer task);

    /** Competes for this many hourly tasks, and waits until the servers know of that. */
    void joinJobs(int count) throws Exception;

    /** Creates the keys that do not exist. */
    void createKeys(byte[] value) throws Exception;

    CompletableFuture<?> put(int key, byte[] value) throws Exception;

    void listKeys() throws Exception;

    /** Watches all keys with their values, and waits for the first ones. */
    void watchKeys(Runnable onChange) throws Exception;
}
