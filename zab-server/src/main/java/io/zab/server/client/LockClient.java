package io.zab.server.client;

import io.zab.concurrent.LeaseClock;
import io.zab.http.internal.http.Keys;
import io.zab.server.client.NodeClient.Answer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one lock request. After {@link #poll} has returned 200, the client has the lock for as long as
 * {@link #remainingNanos()} is positive. A background thread renews it. One thread controls the request.
 */
public final class LockClient {
    /** How long a node waits for the lock before it responds. */
    public static final Duration POLL = Duration.ofSeconds(1);

    private static final int RENEWALS_PER_TTL = 5;
    private static final Duration RELEASE = Duration.ofSeconds(2);
    private static final byte[] NO_BODY = {};

    private final NodeClient client;
    private final URI server;
    private final String path;
    private final Duration ttl;
    private final Thread renewer = new Thread(this::keepRenewing, "lock-renewer");
    private volatile long token;
    private volatile long validUntil = LeaseClock.SYSTEM.nanoTime();
    private volatile boolean lost;
    private volatile @Nullable String lastError;

    /**
     * Continues a request that a node has accepted.
     *
     * @param accepted the node's response to {@link #request}, with status 200 or 202
     */
    public LockClient(NodeClient client, URI server, String name, Duration ttl, Answer accepted) {
        this.client = client;
        this.server = server;
        this.path = "/locks/" + Keys.encode(name) + "/" + accepted.json().get("request");
        this.ttl = ttl;
        renewer.setDaemon(true);
    }

    /**
     * Asks a node for a lock. It is safe to repeat, because a request that is not renewed expires. The new
     * request waits for that, however, so the timeout should allow for a slow node.
     *
     * @param wait how long the request may queue; null for no limit
     * @param timeout how long the node may take to respond
     */
    public static Answer request(
            NodeClient client, URI server, String name, Duration ttl, @Nullable Duration wait, Duration timeout)
            throws IOException, InterruptedException {
        String query = "?ttl=" + ttl.toMillis() + (wait == null ? "" : "&wait=" + wait.toMillis()) + "&timeout="
                + Math.min(timeout.toMillis(), POLL.toMillis());
        return client.send(server, "POST", "/locks/" + Keys.encode(name) + query, NO_BODY, timeout);
    }

    /** Waits up to a second for the lock. The status is 200 if it is held, and 202 if the caller should poll again. */
    public Answer poll() throws IOException, InterruptedException {
        Answer answer = renew();
        if (answer.status() == 200) {
            // The ttl counts from the start of a request, so the wait has used up some of it.
            answer = renew();
        }
        if (answer.status() == 200) {
            renewer.start();
        }
        return answer;
    }

    private Answer renew() throws IOException, InterruptedException {
        long sent = LeaseClock.SYSTEM.nanoTime();
        Answer answer = client.send(server, "PUT", path + "?timeout=" + POLL.toMillis(), NO_BODY, POLL);
        if (answer.status() == 200 && answer.json().get("token") instanceof Number granted) {
            token = granted.longValue();
            validUntil = sent + ttl.toNanos();
        }
        return answer;
    }

    private void keepRenewing() {
        try {
            while (!lost) {
                TimeUnit.NANOSECONDS.sleep(ttl.toNanos() / RENEWALS_PER_TTL);
                try {
                    Answer answer = renew();
                    lastError = answer.status() == 200 ? null : answer.error();
                    lost = answer.status() == 410;
                } catch (IOException e) {
                    lastError = e instanceof NodeClient.NotConnectedException ? e.getMessage() : server + ": " + e;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the fencing token. */
    public long token() {
        return token;
    }

    /** Returns how much longer no other client can get the lock. This also applies after {@link #isLost()}. */
    public long remainingNanos() {
        return validUntil - LeaseClock.SYSTEM.nanoTime();
    }

    /** Returns whether the node has reported that the lock cannot be renewed any more. */
    public boolean isLost() {
        return lost;
    }

    /** Explains why the last renewal did not succeed. */
    public String problem() {
        String error = lastError;
        return error == null ? "No renewal was answered in time by " + server : error;
    }

    /** Stops renewing, and releases the lock or withdraws the request. Returns false if it is left to expire. */
    public boolean release() throws InterruptedException {
        renewer.interrupt();
        try {
            return client.send(server, "DELETE", path + "?timeout=" + RELEASE.toMillis(), NO_BODY, RELEASE)
                            .status()
                    == 200;
        } catch (IOException _) {
            return false;
        }
    }
}
