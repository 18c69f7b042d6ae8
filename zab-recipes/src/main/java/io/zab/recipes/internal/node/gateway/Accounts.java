package io.zab.recipes.internal.node.gateway;

import io.zab.concurrent.RelayedLogger;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Scheduler;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Divides a server among its tokens. Each {@link Account} refuses what exceeds its share. If the total is still too high, as
 * after the state has grown, the token that uses most gives way, so no service displaces a smaller one.
 */
final class Accounts {
    private static final Logger LOG = RelayedLogger.of(Accounts.class);
    private static final long WARNING_GAP_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String DISPLACED = "another client needs the connection";

    final HeapPlan plan;
    final Scheduler scheduler;
    final Set<LargeAnswer> largeAnswers = new LinkedHashSet<>();
    final AtomicLong evictions = new AtomicLong();
    long subscribedBytes;
    long requestBytes;
    volatile int connectionsInUse;

    private final int connectionsMax;
    private final Map<Rights, Account> byToken = new LinkedHashMap<>();
    private final Set<Connection> standbys = new LinkedHashSet<>();
    private final AtomicLong growth = new AtomicLong();
    private long turnsEndAt;
    private long warnAt;

    Accounts(RecipeNode node, int connectionsMax) {
        this.plan = new HeapPlan(node.process().host().heapBytes(), node.heap());
        this.scheduler = node.process().scheduler();
        this.connectionsMax = connectionsMax;
    }

    Account of(Rights rights) {
        return byToken.computeIfAbsent(rights, _ -> new Account(this, rights));
    }

    int size() {
        return Math.max(1, byToken.size());
    }

    // ---- Connections

    private int connections() {
        return connectionsInUse + standbys.size();
    }

    /** Makes room for a connection, or returns why there is none. Standby links give way first, and displace nothing. */
    @Nullable
    String makeRoom(Account account, boolean standby) {
        int tokenMax = account.rights.connectionsMax();
        if (account.connections.size() >= tokenMax && (standby || !closeStandby(account.connections))) {
            return "the token has " + tokenMax + " connections to this server, which is its limit";
        }
        if (connections() < connectionsMax || (!standby && closeStandby(standbys))) {
            return null;
        }
        String cause = "the server has reached its limit of connections, which is " + connectionsMax
                + ". Run fewer clients, or give the servers more heap";
        Account largest = largest(byToken.values(), each -> each.connections.size());
        if (standby || largest.connections.size() <= account.connections.size() + 1) {
            warn(account.rights, cause);
            return cause;
        }
        warn(largest.rights, cause);
        evict(largest.connections.stream().reduce((_, newer) -> newer).orElseThrow(), cause);
        return null;
    }

    private boolean closeStandby(Set<Connection> among) {
        Connection oldest =
                among.stream().filter(standbys::contains).findFirst().orElse(null);
        if (oldest != null) {
            evict(oldest, DISPLACED);
        }
        return oldest != null;
    }

    private void evict(Connection connection, String cause) {
        evictions.incrementAndGet();
        connection.close(Frame.Reason.UNAVAILABLE, cause);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only readers lack the monitor.
    void add(Account account, Connection connection, boolean standby) {
        account.connections.add(connection);
        if (standby) {
            standbys.add(connection);
        } else {
            connectionsInUse++;
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only readers lack the monitor.
    void remove(Account account, Connection connection) {
        account.connections.remove(connection);
        if (!standbys.remove(connection)) {
            connectionsInUse--;
        }
    }

    // ---- Bytes

    long subscriptionPool() {
        return plan.subscriptionBytes(connections());
    }

    long requestPool() {
        return plan.requestBytes(connections(), subscribedBytes);
    }

    /** Notes that a socket's buffers have grown, and returns whether {@link #reclaim} is due. Any thread. */
    boolean onGrowth(long bytes) {
        return growth.addAndGet(bytes) > plan.requestBytesMin() / 8;
    }

    void reclaimIfDue() {
        if (onGrowth(0) || requestBytes > requestPool()) {
            reclaim();
        }
    }

    /** Takes back what exceeds the plan. It may close connections, so no record may be half published. */
    void reclaim() {
        growth.set(0);
        byToken.values().removeIf(each -> each.connections.isEmpty() && each.proposals.isIdle());
        byToken.values().forEach(each -> each.connections.forEach(Connection::chargeSocket));
        while (subscribedBytes > subscriptionPool()) {
            Account account = largest(byToken.values(), Account::subscribedBytes);
            long pool = subscriptionPool();
            long excess = Math.min(subscribedBytes - pool, account.subscribedBytes() - pool / size());
            largest(account.connections, each -> each.subscriptions().bytes())
                    .subscriptions()
                    .giveBack(excess);
        }
        while (requestBytes > requestPool()) {
            Account account = largest(byToken.values(), Account::requestBytes);
            Connection fullest = largest(account.connections, Connection::requestBytes);
            String cause = account.explainRefusal("requests and unread answers", "Run fewer clients");
            if (!fullest.answers().abandonLargeAnswer(cause)) {
                fullest.dropBuffers();
                evict(fullest, cause);
            }
        }
    }

    private static <T> T largest(Collection<T> all, ToLongFunction<T> size) {
        return Collections.max(all, Comparator.comparingLong(size));
    }

    // ---- Time

    /** Returns when a token that has been busy this long may continue. Busy tokens share half of the time. */
    long nextTurn(long now, long busyNanos) {
        turnsEndAt = Math.max(turnsEndAt + busyNanos, now) + busyNanos;
        return turnsEndAt;
    }

    /** Resumes the answers that have waited for memory. */
    void resumeAnswers() {
        byToken.values().stream().toList().forEach(each -> each.turns.run());
    }

    void warn(Rights token, String cause) {
        if (scheduler.now() >= warnAt) {
            warnAt = scheduler.now() + WARNING_GAP_NANOS;
            LOG.warn("Limiting the token {}: {}", token.name(), cause);
        }
    }
}
