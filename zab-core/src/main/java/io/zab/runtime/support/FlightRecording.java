package io.zab.runtime.support;

import io.zab.PeerId;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;

/**
 * Loads {@link JfrEvents} once Flight Recorder is in use in this JVM. Loading an event class earlier would initialise
 * much of Flight Recorder, which takes longer than a failover, and would fail on a runtime without {@code jdk.jfr}.
 */
final class FlightRecording {
    private static final boolean AVAILABLE = ModuleLayer.boot()
            .findModule("jdk.jfr")
            .filter(FlightRecording.class.getModule()::canRead)
            .isPresent();

    private final String cluster;
    private final PeerId self;
    private final NodeLog log;
    private volatile @Nullable JfrEvents events;

    /** Confined to the protocol thread after construction. */
    private boolean loadStarted;

    FlightRecording(String cluster, PeerId self, NodeLog log) {
        this.cluster = cluster;
        this.self = self;
        this.log = log;
        if (isInUse()) {
            loadStarted = true;
            load();
        }
    }

    /** Returns the events, or null while Flight Recorder is not in use. Any thread. */
    @Nullable
    JfrEvents events() {
        return events;
    }

    /** Notices a recording that began after the node started, and loads the events on a temporary thread. */
    void poll() {
        if (!loadStarted && isInUse()) {
            loadStarted = true;
            try {
                Threads.daemon(log.threadName("jfr"), this::load).start();
            } catch (OutOfMemoryError e) {
                log.warn("cannot start a thread to load the JFR events, so this node records none", e);
            }
        }
    }

    private static boolean isInUse() {
        return AVAILABLE && FlightRecorder.isInitialized();
    }

    private void load() {
        try {
            events = new JfrEvents(cluster, self);
        } catch (RuntimeException | LinkageError e) {
            log.warn("cannot load the JFR events, so this node records none", e);
        }
    }
}
