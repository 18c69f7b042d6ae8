package io.zab.transport.netty.loop;

import io.netty.util.NetUtil;
import io.zab.concurrent.Waiting;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names on separate threads, because a failing lookup can block for half a minute. Concurrent lookups of
 * one name are merged, so there is at most one lookup thread per name. Thread-safe.
 */
public final class NameLookup {
    /** A blocking resolver. */
    public interface Names {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /** How long {@link #close} waits for lookups in progress. */
    private static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Names names;
    private final Map<String, CompletableFuture<InetAddress[]>> inFlight = new HashMap<>();
    private @Nullable ExecutorService threads;

    public NameLookup(Names names) {
        this.names = names;
    }

    /**
     * Resolves {@code host} to at least one address, or fails with {@link UnknownHostException}. A literal address
     * resolves immediately.
     */
    public synchronized CompletableFuture<InetAddress[]> lookup(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(new InetAddress[] {literal});
        }
        CompletableFuture<InetAddress[]> pending = inFlight.get(host);
        if (pending != null) {
            return pending;
        }
        if (threads == null) {
            threads = new ThreadPoolExecutor(
                    0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), NameLookup::thread);
        }
        CompletableFuture<InetAddress[]> answer = new CompletableFuture<>();
        inFlight.put(host, answer);
        try {
            threads.execute(() -> resolve(host, answer));
        } catch (Throwable t) {
            // No thread could be started. The next connection attempt retries the lookup.
            inFlight.remove(host);
            answer.completeExceptionally(t);
        }
        return answer;
    }

    private void resolve(String host, CompletableFuture<InetAddress[]> answer) {
        InetAddress[] addresses = {};
        Throwable failure = null;
        try {
            addresses = names.addressesOf(host);
        } catch (Throwable t) {
            failure = t;
        }
        synchronized (this) {
            inFlight.remove(host, answer);
        }
        if (failure == null && addresses.length == 0) {
            failure = new UnknownHostException(host);
        }
        if (failure == null) {
            answer.complete(addresses);
        } else {
            answer.completeExceptionally(failure);
        }
    }

    private static Thread thread(Runnable task) {
        return Thread.ofPlatform().daemon().name("zab-network-names").unstarted(task);
    }

    /** Stops the threads. A thread that is blocked in the system resolver exits when its lookup returns. */
    public void close() {
        ExecutorService ended;
        synchronized (this) {
            ended = threads;
            threads = null;
            inFlight.clear();
        }
        if (ended != null) {
            ended.shutdownNow();
            var _ = Waiting.uninterruptibly(
                    System.nanoTime() + CLOSE_NANOS, left -> ended.awaitTermination(left, TimeUnit.NANOSECONDS));
        }
    }
}
