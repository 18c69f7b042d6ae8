package io.zab.runtime.support;

/** Creates a node's threads. They are daemons, so a node that is never closed does not keep the process alive. */
public final class Threads {
    private Threads() {}

    public static Thread daemon(String name, Runnable body) {
        return Thread.ofPlatform().daemon().name(name).unstarted(body);
    }
}
