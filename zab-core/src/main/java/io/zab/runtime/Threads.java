package io.zab.runtime;

/** Creates a node's threads. They are daemons, so a node that is never closed does not keep the process alive. */
final class Threads {
    private Threads() {}

    static Thread daemon(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        return thread;
    }
}
