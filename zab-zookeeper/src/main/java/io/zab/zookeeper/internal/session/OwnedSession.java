package io.zab.zookeeper.internal.session;

import io.zab.zookeeper.internal.state.Sessions;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A session that this process times, in one generation. */
public final class OwnedSession {
    /** The connection of a session. */
    public interface Attachment {
        /** Closes the connection without sending anything more. */
        void close(String reason);

        /** Returns whether the server has stopped reading because it is busy, the log is slow or memory is scarce. */
        boolean isHeldBack();
    }

    private final long id;
    private final long generation;
    private final long timeout;
    private final PausableClock clock;
    private long heardAt;
    private long lastSentAt;
    /** The latest time at which any process can have sent the client a frame. */
    private long sentAt;

    @Nullable
    Attachment connection;

    boolean expiring;

    OwnedSession(long id, Sessions.Session session, PausableClock clock) {
        this.id = id;
        this.generation = session.generation();
        this.timeout = TimeUnit.MILLISECONDS.toNanos(session.timeoutMillis());
        this.clock = clock;
        this.heardAt = clock.elapsed();
        // The client may have abandoned this handshake, and still use the previous owner until that one's lease ends.
        this.sentAt = generation == id ? heardAt : heardAt + Timing.lease(timeout);
    }

    public long id() {
        return id;
    }

    public long generation() {
        return generation;
    }

    /** Returns the timeout in nanoseconds. */
    public long timeout() {
        return timeout;
    }

    public @Nullable Attachment attachment() {
        return connection;
    }

    public void attach(@Nullable Attachment attachment) {
        connection = attachment;
    }

    public void onHeard() {
        heardAt = clock.elapsed();
    }

    public void onSent() {
        lastSentAt = clock.elapsed();
        sentAt = Math.max(sentAt, clock.elapsed());
    }

    /** Returns whether the client has been sent nothing for as long as clients wait before they ping. */
    public boolean isPingDue() {
        return clock.elapsed() - lastSentAt >= timeout / 3;
    }

    /** Returns when the client becomes silent, unless it is heard before. This time never decreases. */
    long silentAt() {
        return heardAt + timeout;
    }

    boolean isSilent() {
        return clock.elapsed() - heardAt >= timeout;
    }

    /** A client reports a disconnection after two thirds of the timeout without any frame, including events. */
    boolean clientKnows() {
        return clock.elapsed() - sentAt >= timeout;
    }

    void disconnect(String reason) {
        if (connection != null) {
            connection.close(reason);
        }
    }
}
