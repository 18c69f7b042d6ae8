package io.zab.embedded;

/** What {@link Zab} does with running jobs, handlers and workers when the JVM shuts down, as on SIGTERM. */
public enum ShutdownAction {
    /**
     * Takes no further work, and delays the exit for each job, consumer and worker within its own timeout. It interrupts
     * nothing, so a hook of the application may wait for longer. This is the default.
     */
    WAIT,
    /** Like {@link #WAIT}, but interrupts what still runs at its timeout, and gives it a second to return. */
    INTERRUPT,
    /** Registers no hook. The node takes work until the application closes it or the JVM halts. */
    OFF
}
