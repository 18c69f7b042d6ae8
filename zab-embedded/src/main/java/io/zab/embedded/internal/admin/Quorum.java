package io.zab.embedded.internal.admin;

import io.zab.DeadlinePassedException;
import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.recipes.internal.node.console.Audit;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Tells an outage from an election, as one node sees them. */
public final class Quorum {
    /** The words with which every report of an outage begins. */
    public static final String MISSING = "No quorum";

    /** How long an operator's request waits for unreachable voters. */
    public static final Duration OUTAGE_WAIT = Duration.ofSeconds(5);

    private Quorum() {}

    /** Returns why the node has no quorum. Returns null if it has a leader, or reaches enough voters to elect one. */
    public static @Nullable String shortage(ZabNode node) {
        NodeStatus status = node.status();
        if (status.role() != Role.LOOKING) {
            return null;
        }
        Members members = node.admin().members();
        // A node that is becoming a voter may still be listed as an observer.
        Set<PeerId> reachable = new HashSet<>(members.observers());
        reachable.add(status.id());
        status.peers().stream().filter(NodeStatus.Peer::connected).forEach(peer -> reachable.add(peer.id()));
        return shortage(reachable, members.voters(), members.pendingVoters());
    }

    /** Like {@link #shortage(ZabNode)}, for a node without a leader. A voter change needs a majority of both sets. */
    public static @Nullable String shortage(Collection<?> reachable, Collection<?> voters, Collection<?> pending) {
        for (Collection<?> set : List.of(voters, pending)) {
            long found = set.stream().filter(reachable::contains).count();
            int needed = set.size() / 2 + 1;
            if (!set.isEmpty() && found < needed) {
                return found + " of " + set.size() + (set.size() == 1 ? " node " : " nodes ") + isOrAre(found)
                        + " reachable, and " + needed + " " + isOrAre(needed) + " needed";
            }
        }
        return null;
    }

    private static String isOrAre(long count) {
        return count == 1 ? "is" : "are";
    }

    /**
     * Completes once a quorum has answered a read. An action that starts only afterwards has certainly not happened if
     * this fails, which it does with a {@link NotAppliedException}.
     *
     * @param outageWait the time after which a {@link #shortage} ends the wait. An election may take the whole timeout
     */
    public static CompletableFuture<Void> confirm(ZabNode node, Duration timeout, Duration outageWait) {
        return await(node, node.read(() -> true, timeout), outageWait);
    }

    private static CompletableFuture<Void> await(ZabNode node, CompletableFuture<Boolean> read, Duration outageWait) {
        return read.thenAccept(_ -> {})
                .orTimeout(outageWait.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(thrown -> {
                    Throwable cause = Audit.cause(thrown);
                    if (!(cause instanceof TimeoutException || cause instanceof DeadlinePassedException)) {
                        return CompletableFuture.failedFuture(cause);
                    }
                    String shortage = shortage(node);
                    if (shortage == null && cause instanceof TimeoutException) {
                        return await(node, read, outageWait);
                    }
                    read.cancel(false);
                    return CompletableFuture.failedFuture(
                            new DeadlinePassedException(shortage == null ? silence(node) : MISSING + ": " + shortage));
                });
    }

    private static String silence(ZabNode node) {
        String reason = node.status().notReadyReason();
        return "The cluster did not answer within the timeout" + (reason == null ? "" : ": " + reason);
    }
}
