package io.zab.recipes.internal.remote;

import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The settings of a client.
 *
 * @param token called for each connection and every few seconds, but never under the monitor
 * @param secret securely random, and new in each process. It proves the client's identity when it changes servers
 * @param processId another random number, which is not secret
 * @param description the host, a space and the release, for the list of instances; empty to stay out of that list
 */
public record ClientSettings(
        Supplier<String> token,
        UUID secret,
        long processId,
        Duration lease,
        Duration proposeTimeout,
        boolean waitForRoom,
        String description) {
    /** It is longer than a node's, because a service may be starved of CPU, and a move may follow an election. */
    public static final Duration DEFAULT_LEASE = Duration.ofSeconds(15);

    @Override
    public String toString() {
        return "ClientSettings[lease=" + lease + "]";
    }
}
