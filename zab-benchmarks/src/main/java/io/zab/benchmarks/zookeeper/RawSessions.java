package io.zab.benchmarks.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Many {@link RawSession}s, spread evenly over the followers and driven by the caller's thread. */
final class RawSessions implements AutoCloseable {
    /** Stays below ZooKeeper's listen backlog of 50 per server. */
    private static final int OPENING_MAX = 64;

    interface Step {
        void run(RawSession session) throws IOException;
    }

    private final List<RawSession> sessions = new ArrayList<>();
    private final long pingIntervalNanos;
    private long lastPing = System.nanoTime();

    RawSessions(Ensemble ensemble, int count, int timeoutMillis) throws Exception {
        pingIntervalNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 3;
        List<Integer> ports = ensemble.followerPorts();
        try {
            while (sessions.size() < count) {
                int first = sessions.size();
                for (int i = first; i < Math.min(count, first + OPENING_MAX); i++) {
                    sessions.add(new RawSession(ports.get(i % ports.size()), timeoutMillis));
                }
                for (RawSession session : sessions.subList(first, sessions.size())) {
                    int granted = session.awaitSession();
                    if (granted != timeoutMillis) {
                        throw new IllegalStateException(
                                "A session got a timeout of " + granted + " ms instead of " + timeoutMillis);
                    }
                }
                pingIfDue();
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    void forEach(Step step) throws IOException {
        for (RawSession session : sessions) {
            step.run(session);
        }
    }

    /** Sends a request in every session, and then requires a successful reply in each. */
    void call(Step send) throws IOException {
        forEach(send);
        forEach(RawSession::awaitReply);
    }

    /** Pings after a third of the session timeout, as ZooKeeper's client does. */
    void pingIfDue() throws IOException {
        if (System.nanoTime() - lastPing >= pingIntervalNanos) {
            lastPing = System.nanoTime();
            call(RawSession::sendPing);
        }
    }

    /** Ends the sessions, so that they do not expire during a later measurement. */
    void end() throws IOException {
        call(RawSession::sendClose);
    }

    @Override
    public void close() throws IOException {
        forEach(RawSession::close);
    }
}
