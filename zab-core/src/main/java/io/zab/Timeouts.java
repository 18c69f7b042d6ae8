package io.zab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The timeouts that determine how quickly a silent failure, such as a partition or a pause, is detected. A crashed
 * process is detected through its closed connections, regardless of these settings.
 *
 * <p>All nodes should use the same values; a mismatch is logged. No value may exceed one hour.
 * {@link ZabNodeBuilder#start()} rejects invalid combinations with the messages from {@link #problems()}.
 *
 * <p>Other limits are derived from these values:
 *
 * <ul>
 *   <li><b>One step of discovery or synchronisation.</b> The largest of 1 s, {@code followerTimeout}, and the time to
 *       send {@code payloadBytesMax} at 32 Mbit/s. It grows up to fourfold after failed attempts, and waits for slow
 *       fsyncs. {@code syncTimeout} raises it for synchronisation.
 *   <li><b>A leader with a stalled disk gives way, if a majority has much faster disks.</b> The larger of 1 s and
 *       {@code followerTimeout}; five times that if it has no database and followers can commit without it.
 *   <li><b>A node with a stalled disk reports not ready.</b> The larger of 5 s and five follower timeouts.
 *   <li><b>A node whose state machine is stuck in one call logs the stack, reports not ready and transfers
 *       leadership.</b> The larger of 3 s and three follower timeouts.
 *   <li><b>The target of a leadership transfer must catch up.</b> The larger of 300 ms and three heartbeats. A transfer
 *       that you request gets up to eight times that on a slow or poor link, and so does any transfer during a paced
 *       import.
 *   <li><b>The Netty transport's handshake with a peer.</b> The larger of 2 s (3 s with TLS) and two follower timeouts.
 *       A failed handshake is retried.
 * </ul>
 *
 * @param heartbeat the interval between the leader's heartbeats; at least 5 ms
 * @param followerTimeout how long a follower waits without hearing from the leader before it looks for a new one; at
 *     least 5 heartbeats
 * @param leaderTimeout how long a leader waits without hearing from a quorum before it steps down; at least 4
 *     heartbeats and at most {@code followerTimeout}
 */
public record Timeouts(Duration heartbeat, Duration followerTimeout, Duration leaderTimeout) {
    private static final Duration LONGEST = Duration.ofHours(1);

    public Timeouts {
        Objects.requireNonNull(heartbeat, "heartbeat");
        Objects.requireNonNull(followerTimeout, "followerTimeout");
        Objects.requireNonNull(leaderTimeout, "leaderTimeout");
    }

    /**
     * Returns the defaults: heartbeat 100 ms, follower timeout 1 s, leader timeout 900 ms. They tolerate pauses of most
     * of a second.
     */
    public static Timeouts defaults() {
        return new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofMillis(900));
    }

    /**
     * Returns timeouts for processes that pause only briefly: heartbeat 50 ms, follower timeout 300 ms, leader timeout
     * 250 ms.
     */
    public static Timeouts fast() {
        return new Timeouts(Duration.ofMillis(50), Duration.ofMillis(300), Duration.ofMillis(250));
    }

    /**
     * Validates these timeouts.
     *
     * @return one sentence per violated rule, including the values; empty if the timeouts are valid
     */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (Duration each : List.of(heartbeat, followerTimeout, leaderTimeout)) {
            if (each.isNegative() || each.compareTo(LONGEST) > 0) {
                problems.add(each + " is out of range; each timeout must be between 0 and " + LONGEST.toMinutes()
                        + " minutes");
            }
        }
        if (!problems.isEmpty()) {
            return problems;
        }
        if (heartbeat.toMillis() < 5) {
            problems.add("heartbeat is " + heartbeat.toMillis() + " ms; it must be at least 5 ms");
        }
        if (followerTimeout.compareTo(heartbeat.multipliedBy(5)) < 0) {
            problems.add("followerTimeout is " + followerTimeout.toMillis() + " ms; it must be at least 5 heartbeats, "
                    + heartbeat.multipliedBy(5).toMillis() + " ms");
        }
        if (leaderTimeout.compareTo(followerTimeout) > 0) {
            problems.add("leaderTimeout is " + leaderTimeout.toMillis() + " ms; it must not exceed followerTimeout, "
                    + followerTimeout.toMillis() + " ms");
        }
        if (leaderTimeout.compareTo(heartbeat.multipliedBy(4)) < 0) {
            problems.add("leaderTimeout is " + leaderTimeout.toMillis() + " ms; it must be at least 4 heartbeats, "
                    + heartbeat.multipliedBy(4).toMillis() + " ms");
        }
        return problems;
    }
}
