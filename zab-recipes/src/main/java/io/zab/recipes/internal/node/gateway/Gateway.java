package io.zab.recipes.internal.node.gateway;

import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.console.LargestUser;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.Clients;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves clients from a node. The public methods may be called by any thread, and everything else runs under the
 * monitor of the node's {@link RecipeProcess}.
 */
public final class Gateway {
    /** The server's end of a link. */
    public interface Accepted extends Link.Listener {
        /** Returns null until the client's token is accepted. */
        @Nullable
        Rights rights();
    }

    /** From this many connections on, a barrier for each renewal would be most of an idle server's work. */
    public static final int BATCHING_CONNECTIONS = 32;

    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    final RecipeNode node;
    final RecipeProcess process;
    final Supplier<@Nullable String> clusterId;
    final Function<String, @Nullable Rights> tokens;
    final Admission admission;
    final Publisher publisher;
    final LargestUser largestUser;
    final Accounts accounts;

    /** What the clients know about a version that is not active. */
    Optional<Frame.Inactive> inactive = Optional.empty();

    private final Set<Connection> connections = new LinkedHashSet<>();
    private final Set<Connection> awaitingBarrier = new LinkedHashSet<>();
    private final Set<Connection> batch = new LinkedHashSet<>();
    private int version;
    private long batchDueAt;
    private boolean reading;
    private boolean probing;
    private boolean probePassed;
    private boolean closed;

    /**
     * Creates the gateway of a started node. Both functions are called under the monitor.
     *
     * @param clusterId the same on all servers, and different after a restore; null while the node does not know it
     * @param tokens returns null for an unknown token
     * @param connectionsMax the limit for all tokens together
     */
    public Gateway(
            RecipeNode node,
            Supplier<@Nullable String> clusterId,
            Function<String, @Nullable Rights> tokens,
            int connectionsMax) {
        this.node = node;
        this.process = node.process();
        this.clusterId = clusterId;
        this.tokens = tokens;
        this.admission = new Admission(process);
        this.publisher = new Publisher(node);
        this.largestUser = new LargestUser(node);
        this.accounts = new Accounts(node, connectionsMax);
        process.runLocked(() -> {
            process.observe(new StateListener() {
                @Override
                public void afterRecord() {
                    if (version != node.state().version()) {
                        reportVersion();
                    }
                    publisher.afterRecord();
                    chargeRecord();
                }

                @Override
                public void afterRestore() {
                    closeAll("the server has installed a snapshot");
                }

                @Override
                public void onClose(NodeClosedException cause) {
                    close();
                }
            });
            patrol();
        });
    }

    private void chargeRecord() {
        Connection proposer = publisher.connectionOf(node.state().proposer());
        if (proposer != null) {
            proposer.account().proposals.onApplied(node.applyNanos());
        }
        accounts.largeAnswers.forEach(LargeAnswer::afterRecord);
        accounts.reclaimIfDue();
    }

    /** Notes that a link's buffers have grown. The thread that receives a frame calls this before it reads more. */
    public void onBuffered(long bytes) {
        // A sender holds the monitor, and checks when it has finished.
        if (accounts.onGrowth(bytes) && !Thread.holdsLock(process)) {
            process.runLocked(accounts::reclaimIfDue);
        }
    }

    /** Returns the number of authenticated connections, without the standby ones. */
    public int connectionsInUse() {
        return accounts.connectionsInUse;
    }

    /** Returns how many connections the server has closed for lack of capacity. */
    public long evictions() {
        return accounts.evictions.get();
    }

    public String describeHeapPlan() {
        return accounts.plan.describe();
    }

    public Accepted accept(Link link) {
        return process.callLocked(() -> {
            Connection connection = new Connection(this, link);
            connections.add(connection);
            if (closed) {
                connection.close(Frame.Reason.UNAVAILABLE, "the server is stopping");
            }
            return connection;
        });
    }

    /** Closes the connections whose token is gone or has other rights. Their clients connect again. */
    public void recheckTokens() {
        process.runLocked(() -> List.copyOf(connections).forEach(Connection::recheckToken));
    }

    public List<ClientInfo> clients() {
        return process.callLocked(() -> connections.stream()
                .filter(Connection::isAttached)
                .map(Connection::describe)
                .toList());
    }

    /**
     * Returns whether the node is ready, or has passed a barrier since the last call. A node may serve clients although it
     * is not ready, as with a small heap, so this call then begins a barrier.
     */
    public boolean checkServing() {
        return process.callLocked(() -> {
            boolean ready = process.host().notReadyReason() == null;
            boolean serving = ready || (probePassed && !process.host().isSuspended());
            probePassed = false;
            if (!ready && !probing && !closed) {
                probing = true;
                readBarrier((_, failure) -> {
                    probing = false;
                    probePassed = failure == null;
                });
            }
            return serving;
        });
    }

    public void close() {
        process.runLocked(() -> {
            closed = true;
            closeAll("the server is stopping");
        });
    }

    private void closeAll(String why) {
        List.copyOf(connections).forEach(connection -> connection.close(Frame.Reason.UNAVAILABLE, why));
    }

    void forget(Connection connection) {
        connections.remove(connection);
        awaitingBarrier.remove(connection);
        batch.remove(connection);
    }

    /** Sends the active version and the obstacle to the next one, if either has changed. */
    private void reportVersion() {
        RecipeHost host = process.host();
        Optional<Frame.Inactive> current = node.state().version() < Records.VERSION
                ? Optional.of(new Frame.Inactive(host.heldUpgrade() != null, host.describeInactiveVersion()))
                : Optional.empty();
        if (version != node.state().version() || !current.equals(inactive)) {
            version = node.state().version();
            inactive = current;
            List.copyOf(connections).forEach(Connection::sendVersion);
        }
    }

    // ---- Read barriers

    /** Includes the connection in a barrier that begins after this call. All connections share one at a time. */
    void awaitBarrier(Connection connection) {
        awaitingBarrier.add(connection);
        if (!reading) {
            read();
        }
    }

    /** Like {@link #awaitBarrier}, but the barrier may wait briefly for the renewals of other clients. */
    void awaitBatchedBarrier(Connection connection) {
        if (connections.size() < BATCHING_CONNECTIONS) {
            awaitBarrier(connection);
        } else if (batch.add(connection) && batch.size() == 1) {
            batchDueAt = process.scheduler().now() + BATCH_NANOS;
            process.scheduler().at(batchDueAt, this::flushBatch);
        } else if (process.scheduler().now() >= batchDueAt) {
            flushBatch(); // The alarm may wait behind thousands of the node's own.
        }
    }

    private void flushBatch() {
        awaitingBarrier.addAll(batch);
        batch.clear();
        if (!reading) {
            read();
        }
    }

    private void read() {
        reading = !awaitingBarrier.isEmpty();
        if (!reading) {
            return;
        }
        List<RecipeHost.Completion> covered =
                awaitingBarrier.stream().map(Connection::onBarrierBegun).toList();
        awaitingBarrier.clear();
        readBarrier((reached, failure) -> {
            covered.forEach(each -> each.complete(reached, failure));
            if (failure == null) {
                read();
            } else {
                process.scheduler().after(Admission.RETRY_NANOS, this::read);
            }
        });
    }

    private void readBarrier(RecipeHost.Completion completion) {
        Duration deadline = process.settings().timeouts().followerTimeout().multipliedBy(2);
        process.host().readBarrier(MountHost.Lane.CONTROL, deadline, completion);
    }

    // ---- Clients that are gone

    /** Silence is counted in rounds, so that a pause of this process does not count as the clients' silence. */
    private void patrol() {
        if (closed) {
            return;
        }
        long gap = 2 * process.settings().timeouts().heartbeat().toNanos();
        reportVersion();
        accounts.reclaim();
        accounts.resumeAnswers();
        Set<String> attaching = new TreeSet<>();
        for (Connection connection : List.copyOf(connections)) {
            connection.countSilence(gap);
            if (!connection.isAttached()) {
                attaching.add(connection.key());
            }
        }
        // This finds the clients of an earlier process, and those whose link ended during the attach.
        Clients clients = node.state().clients();
        for (int id : clients.attachedTo(process.settings().self().value())) {
            Clients.Row row = Objects.requireNonNull(clients.get(id));
            if (!publisher.serves(id) && !attaching.contains(row.key())) {
                detach(id, row.generation());
            }
        }
        process.scheduler().after(gap, this::patrol);
    }

    void detach(int client, long generation) {
        if (node.state().clients().isAttached(client, generation) && !process.isClosed()) {
            var detach = new ClientCommand.Detach(client, generation);
            admission.urgently(detach, detach, (_, failure) -> {
                if (failure != null) {
                    process.scheduler().after(Admission.RETRY_NANOS, () -> detach(client, generation));
                }
            });
        }
    }
}
