package io.zab.examples.tools.demo;

import io.zab.http.internal.recipes.OwnershipLog;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The demo's lock, work items and queue. It reports how they move at each kill, and checks them. Not thread-safe. */
final class RecipeDemo {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 20;
    private static final String ITEM_PREFIX = OwnershipLog.item(DemoWorkers.GROUP, "");

    private final DemoCluster cluster;
    private final NodeClient client;
    private final Consumer<String> out;
    private final DemoWorkers workers;
    private final QueueTraffic queue;
    private final Background workerSteps;
    private final Background queueSteps;

    /** Empty, or the lock's holder followed by the client that waits for it. */
    private final List<DemoLock> lockClients = new ArrayList<>();

    private final List<Ownership> clientIntervals = new ArrayList<>();
    private final List<Long> lockMoveMillis = new ArrayList<>();
    private final List<Long> itemMoveMillis = new ArrayList<>();

    RecipeDemo(DemoCluster cluster, NodeClient client, Consumer<String> out) {
        this.cluster = cluster;
        this.client = client;
        this.out = out;
        RecipeRequests requests = new RecipeRequests(client);
        this.workers = new DemoWorkers(cluster.nodes(), requests, _ -> true);
        this.queue = new QueueTraffic(cluster.nodes(), requests);
        this.workerSteps = new Background("workers", Duration.ofMillis(300), workers::step);
        this.queueSteps = new Background("queue", Duration.ofMillis(100), queue::step);
    }

    void start() {
        workerSteps.start();
        queueSteps.start();
        out.accept("every node runs a worker for " + workers.items()
                + " work items, with fast release; queue messages flow through all nodes");
    }

    /** Makes a node hold the lock and a message, with another node waiting for the lock. Returns whether it does. */
    boolean prepareKill(NodeProcess victim) throws IOException, InterruptedException {
        releaseLock();
        awaitItems("have an owner", owners -> owners.size() == workers.items());
        queue.abandonOneAt(victim);
        DemoLock holder = DemoLock.request(client, victim, TIMEOUT);
        lockClients.add(holder);
        holder.await();
        lockClients.add(DemoLock.request(
                client, cluster.node(victim.id() % cluster.nodes().size() + 1), TIMEOUT));
        return holder.isValid();
    }

    /** Waits until the items of a killed node have new owners, and reports them. */
    void reportItems(NodeProcess victim, Instant killed) throws IOException, InterruptedException {
        awaitItems(
                "have left node " + victim.id(),
                owners -> owners.values().stream().noneMatch(owner -> owner.node() == victim.id()));
        Map<String, Ownership> previous = new TreeMap<>();
        for (Ownership next : Ownerships.read(cluster.nodes())) {
            Ownership before = previous.put(next.resource(), next);
            if (next.resource().startsWith(ITEM_PREFIX)
                    && before != null
                    && before.node() == victim.id()
                    && next.node() != victim.id()
                    && next.from().isAfter(killed)) {
                long millis = Duration.between(killed, next.from()).toMillis();
                itemMoveMillis.add(millis);
                out.accept(next.resource() + " moved from node " + victim.id() + " to node " + next.node() + ", "
                        + millis + " ms after the kill");
            }
        }
    }

    /** Waits until the next client has the lock of a killed node, and reports it. */
    void reportLock(NodeProcess victim, Instant killed) throws IOException, InterruptedException {
        DemoLock next = lockClients.get(1);
        Instant granted = next.await();
        String lock = OwnershipLog.lock(DemoLock.NAME);
        releaseLock();
        Instant atNode = Ownerships.read(cluster.nodes()).stream()
                .filter(owner -> owner.resource().equals(lock) && !owner.from().isAfter(granted))
                .map(Ownership::from)
                .reduce(granted, (_, later) -> later);
        if (atNode.isBefore(killed)) {
            out.accept(lock + " expired at node " + victim.id() + " before the kill");
            return;
        }
        long millis = Duration.between(killed, granted).toMillis();
        lockMoveMillis.add(millis);
        out.accept(lock + " moved from node " + victim.id() + " to node " + next.node() + ", "
                + Duration.between(killed, atNode).toMillis() + " ms after the kill; its client got it at " + millis
                + " ms, after the previous client's ttl of " + DemoLock.TTL.toMillis() + " ms");
    }

    private void releaseLock() throws InterruptedException {
        while (!lockClients.isEmpty()) {
            clientIntervals.add(lockClients.getFirst().release());
            lockClients.remove(0);
        }
    }

    /** Waits until the latest owners of the items meet a condition. */
    private void awaitItems(String what, Predicate<Map<String, Ownership>> condition)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Map<String, Ownership> owners = new TreeMap<>();
            Ownerships.read(cluster.nodes()).stream()
                    .filter(owner -> owner.resource().startsWith(ITEM_PREFIX))
                    .forEach(owner -> owners.put(owner.resource(), owner));
            if (condition.test(owners)) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new DemoFailed(
                        "Not all work items " + what + " after " + TIMEOUT.toSeconds() + " s: " + owners.values());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Stops the traffic, empties the queue and runs the checks. All nodes must be running. */
    RecipeSummary finish() throws IOException, InterruptedException {
        queueSteps.stop();
        workerSteps.stop();
        List<String> lost = queue.drain(TIMEOUT);
        lost.forEach(message -> out.accept("LOST: the queue accepted " + message + " but did not deliver it"));
        List<Ownership> intervals = new ArrayList<>(clientIntervals);
        intervals.addAll(Ownerships.read(cluster.nodes()));
        List<String> overlaps = Ownerships.overlaps(intervals);
        overlaps.forEach(out);
        return new RecipeSummary(
                List.copyOf(lockMoveMillis),
                List.copyOf(itemMoveMillis),
                intervals.size(),
                overlaps.size(),
                queue.accepted(),
                lost.size());
    }

    /** Stops all threads, for a demo that has ended or failed. */
    void cancel() throws InterruptedException {
        queueSteps.cancel();
        workerSteps.cancel();
        for (DemoLock lock : lockClients) {
            lock.cancel();
        }
    }
}
