package io.zab.embedded.internal.admin;

import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.recipes.internal.node.console.Audit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The actions of one operator on the cluster. Invalid arguments throw {@link IllegalArgumentException}. The callers check
 * the operator's rights. Thread-safe.
 */
public final class ClusterOperations {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(1);

    private final ZabNode node;
    private final Audit audit;

    /** Names the ids for which there was nothing to do, because a mistyped id would otherwise look like a success. */
    public record Changed(Members members, List<PeerId> alreadyVoters, List<PeerId> notVoters) {}

    /** A comparison, whose summary after a repair also names the nodes that still differ. */
    public record Compared(ReplicaComparison result, String summary) {}

    /** The node that was asked for a transfer is not the established leader. */
    public static final class NotLeadingException extends NotAppliedException {
        private static final long serialVersionUID = 1;

        private NotLeadingException(NodeStatus status) {
            super(
                    status.leader() == null || status.id().equals(status.leader())
                            ? "This node knows no established leader. Retry, or check its status"
                            : "Only the leader can transfer the leadership. Send this to node " + status.leader());
        }
    }

    public ClusterOperations(ZabNode node, String actor) {
        this.node = node;
        this.audit = new Audit(actor);
    }

    public CompletableFuture<Changed> changeVoters(VoterChange change, Duration timeout) {
        return audited(
                "add voters " + change.added() + " and remove voters " + change.removed(),
                () -> currentMembers(timeout)
                        .thenCompose(before -> node.admin()
                                .change(change, timeout)
                                .thenApply(after -> changed(change, before, after))));
    }

    /** A follower first catches up, or it might report a voter that was just added as no voter. */
    private CompletableFuture<Members> currentMembers(Duration timeout) {
        NodeStatus status = node.status();
        if (!status.ready() || status.role() != Role.FOLLOWING) {
            return CompletableFuture.completedFuture(node.admin().members());
        }
        return node.readBarrier(timeout.compareTo(CATCH_UP_MAX) < 0 ? timeout : CATCH_UP_MAX)
                .handle((_, _) -> node.admin().members());
    }

    private static Changed changed(VoterChange change, Members before, Members after) {
        return new Changed(
                after,
                change.added().stream().filter(before.voters()::contains).toList(),
                change.removed().stream()
                        .filter(id -> !before.voters().contains(id)
                                && !before.pendingVoters().contains(id))
                        .toList());
    }

    /** Transfers the leadership, to any voter if {@code target} is null. Completes with the new leader, if it is known. */
    public CompletableFuture<Optional<PeerId>> transfer(@Nullable PeerId target, Duration timeout) {
        return audited("transfer leadership" + (target == null ? "" : " to node " + target), () -> {
            NodeStatus status = node.status();
            if (status.role() != Role.LEADING || !status.ready()) {
                return CompletableFuture.failedFuture(new NotLeadingException(status));
            }
            return (target == null ? node.transferLeadership() : node.transferLeadership(target))
                    .thenApply(_ -> Optional.ofNullable(
                            target != null ? target : node.status().leader()))
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            failure instanceof TimeoutException
                                    ? new OutcomeUnknownException("The transfer did not end within the timeout")
                                    : failure));
        });
    }

    /** Completes with whether any step was pending. */
    public CompletableFuture<Boolean> finishUpgrade(Duration timeout) {
        boolean pending = !node.admin().pendingUpgrade().isEmpty();
        long start = System.nanoTime();
        return audited(
                "finish upgrade",
                () -> Quorum.confirm(node, timeout, Quorum.OUTAGE_WAIT)
                        .thenCompose(_ -> node.admin()
                                .finishUpgrade(
                                        Duration.ofNanos(Math.max(1, timeout.toNanos() - (System.nanoTime() - start)))))
                        .thenApply(_ -> pending));
    }

    public CompletableFuture<Zxid> backup(Path file, Duration timeout) {
        return audited("take backup", () -> node.admin().backup(file, timeout));
    }

    public CompletableFuture<Zxid> snapshot(Duration timeout) {
        return audited("take snapshot", () -> node.admin().takeSnapshot(timeout));
    }

    public CompletableFuture<Compared> compare(Duration timeout) {
        return audited("compare replicas", () -> node.admin().compareReplicas(timeout))
                .thenApply(result -> new Compared(result, result.toString()));
    }

    public CompletableFuture<Compared> repair(PeerId target, PeerId source, boolean force, Duration timeout) {
        return audited(
                        (force ? "force repair of" : "repair") + " node " + target + " from node " + source,
                        () -> force
                                ? node.admin().forceRepair(target, source, timeout)
                                : node.admin().repair(target, source, timeout))
                .thenApply(result -> {
                    List<PeerId> remaining = result.differingFrom(source);
                    return new Compared(
                            result, result + (remaining.isEmpty() ? "" : "; still to repair: " + remaining));
                });
    }

    /** Logs the request too, because an action may take minutes, and take effect after this process has died. */
    private <T> CompletableFuture<T> audited(String action, Supplier<CompletableFuture<T>> start) {
        audit.log(action, "requested");
        try {
            return audit.logOutcome(action, start.get());
        } catch (RuntimeException e) {
            audit.log(action, "not applied");
            throw e;
        }
    }
}
