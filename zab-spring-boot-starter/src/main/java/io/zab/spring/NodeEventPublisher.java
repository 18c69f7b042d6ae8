package io.zab.spring;

import io.zab.NodeListener;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes the node's leadership and failure as application events.
 *
 * <p>The node starts before Spring has registered the application's listeners, and its callback thread must stay free
 * to complete futures. So the callbacks only record the latest state, and a separate thread publishes how that state
 * differs from the last published one. A slow listener therefore misses short terms instead of filling a queue.
 */
final class NodeEventPublisher implements NodeListener, SmartLifecycle {
    /** Starts before the web server, and stops after it and before Spring's task executors. */
    private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 4096;

    private static final Logger LOG = LoggerFactory.getLogger(NodeEventPublisher.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final long NOT_LEADING = -1;

    private final ApplicationEventPublisher publisher;

    // All guarded by this.
    private long epoch = NOT_LEADING;
    private long publishedEpoch = NOT_LEADING;
    private @Nullable Throwable unpublishedFailure;
    private boolean running;
    /** Non-null until the thread has published its last event, so that a restart never runs two threads. */
    private @Nullable Thread thread;

    NodeEventPublisher(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    @Override
    public synchronized void onLeading(long newEpoch) {
        epoch = newEpoch;
        notifyAll();
    }

    @Override
    public synchronized void onNotLeading() {
        epoch = NOT_LEADING;
        notifyAll();
    }

    @Override
    public synchronized void onFatalError(Throwable cause) {
        epoch = NOT_LEADING;
        unpublishedFailure = cause;
        notifyAll();
    }

    @Override
    public synchronized void start() {
        running = true;
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("zab-spring-events").unstarted(this::publishUntilStopped);
            thread.start();
        }
    }

    /** Revokes the leadership now, because Spring calls no listeners once it has begun to destroy beans. */
    @Override
    public void stop() {
        Thread publishing;
        synchronized (this) {
            running = false;
            publishing = thread;
            notifyAll();
        }
        if (Thread.currentThread().equals(publishing)) {
            // A listener is closing the context.
            publish(revokeIfGranted());
        } else if (publishing != null) {
            awaitEnd(publishing);
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    private static void awaitEnd(Thread publishing) {
        try {
            publishing.join(STOP_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (publishing.isAlive()) {
            LOG.warn("A listener of zab's events has not returned. Interrupting it and continuing the shutdown");
            publishing.interrupt();
        }
    }

    private void publishUntilStopped() {
        while (true) {
            try {
                Object event = awaitEvent();
                if (event == null) {
                    return;
                }
                publish(event);
            } catch (RuntimeException | Error _) {
                // Not even a log entry could be written. The later events must still be published.
            }
        }
    }

    /** Returns the next event, or null when the thread should end. */
    private synchronized @Nullable Object awaitEvent() {
        while (running && epoch == publishedEpoch && unpublishedFailure == null) {
            try {
                wait();
            } catch (InterruptedException _) {
                // The interrupt was meant for a listener. Only stop() ends this thread.
            }
        }
        if (publishedEpoch != NOT_LEADING) {
            return revokeIfGranted();
        }
        if (!running) {
            thread = null;
            return null;
        }
        Throwable failure = unpublishedFailure;
        if (failure != null) {
            unpublishedFailure = null;
            return new NodeFailedEvent(failure);
        }
        publishedEpoch = epoch;
        return new LeadershipGrantedEvent(epoch);
    }

    private synchronized @Nullable Object revokeIfGranted() {
        long ended = publishedEpoch;
        publishedEpoch = NOT_LEADING;
        return ended == NOT_LEADING ? null : new LeadershipRevokedEvent(ended);
    }

    private void publish(@Nullable Object event) {
        try {
            if (event != null) {
                publisher.publishEvent(event);
            }
        } catch (Throwable e) {
            LOG.error("A listener of {} failed", event, e);
        }
    }
}
