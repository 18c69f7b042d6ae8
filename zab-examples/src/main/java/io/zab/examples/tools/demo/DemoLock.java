package io.zab.examples.tools.demo;

import io.zab.server.client.LockClient;
import io.zab.server.client.NodeClient;
import io.zab.server.client.NodeClient.Answer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A client that asks one node for the demo's lock in the background, and holds it until {@link #release}. */
final class DemoLock {
    static final String NAME = "billing";
    static final Duration TTL = Duration.ofSeconds(1);

    private static final Duration REQUEST = Duration.ofSeconds(2);
    private static final long RETRY_MILLIS = 50;

    private record Grant(LockClient lock, Instant at) {}

    private final NodeClient client;
    private final NodeProcess node;
    private final Duration timeout;
    private final FutureTask<Grant> grant = new FutureTask<>(this::acquire);

    private DemoLock(NodeClient client, NodeProcess node, Duration timeout) {
        this.client = client;
        this.node = node;
        this.timeout = timeout;
    }

    /** Starts a client. The methods that wait for the lock fail after {@code timeout}. */
    static DemoLock request(NodeClient client, NodeProcess node, Duration timeout) {
        DemoLock lock = new DemoLock(client, node, timeout);
        Thread.ofPlatform().daemon().name("lock-client-" + node.id()).start(lock.grant);
        return lock;
    }

    private Grant acquire() throws InterruptedException {
        while (true) {
            try {
                Answer answer = LockClient.request(client, node.http(), NAME, TTL, null, REQUEST);
                if (answer.status() == 200 || answer.status() == 202) {
                    LockClient lock = new LockClient(client, node.http(), NAME, TTL, answer);
                    do {
                        answer = lock.poll();
                    } while (answer.status() == 202);
                    if (answer.status() == 200) {
                        return new Grant(lock, Instant.now());
                    }
                }
            } catch (IOException _) {
                // Ask again. The abandoned request expires.
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private Grant grant() throws InterruptedException {
        try {
            return grant.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new DemoFailed("The client of node " + node.id() + " did not get the lock within "
                    + timeout.toSeconds() + " s: " + e);
        }
    }

    int node() {
        return node.id();
    }

    /** Waits for the lock, and returns when the client got it. */
    Instant await() throws InterruptedException {
        return grant().at();
    }

    /** Waits for the lock, and returns whether the client may still rely on it. */
    boolean isValid() throws InterruptedException {
        return grant().lock().remainingNanos() > 0;
    }

    /** Waits for the lock and releases it. Returns the interval in which the client could rely on it. */
    Ownership release() throws InterruptedException {
        Grant held = grant();
        Instant until = Instant.now().plusNanos(Math.min(0, held.lock().remainingNanos()));
        held.lock().release();
        Instant from = until.isBefore(held.at()) ? until : held.at();
        return new Ownership(
                "lock " + NAME + " (its clients)", node.id(), held.lock().token(), from, until);
    }

    /** Stops the client's threads. */
    void cancel() throws InterruptedException {
        if (!grant.cancel(true) && !grant.isCancelled()) {
            release();
        }
    }
}
