package io.zab.examples.tools.demo;

import io.zab.Role;
import io.zab.examples.tools.demo.ControlledNode.State;
import io.zab.examples.tools.demo.ControlledNode.View;
import io.zab.http.internal.page.NodeCards;
import io.zab.http.internal.page.NodeReport;
import io.zab.http.internal.page.PageState.Card;
import io.zab.http.internal.page.PageState.Condition;
import io.zab.http.internal.page.PageState.Lag;
import io.zab.http.internal.page.PageState.Summary;
import io.zab.http.internal.page.PageState.Tone;
import io.zab.http.internal.page.Recipes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the cluster at one moment, from the reports of all nodes and the states of their processes. */
final class ClusterCards {
    private final List<View> views;
    private final @Nullable NodeReport leader;

    ClusterCards(List<View> views) {
        this.views = views;
        // A leader that was paused may not know yet that it has been replaced.
        this.leader = reports()
                .filter(report -> report.ready() && report.role() == Role.LEADING)
                .max(Comparator.comparingLong(NodeReport::epoch))
                .orElse(null);
    }

    private Stream<NodeReport> reports() {
        return views.stream().flatMap(view -> Stream.ofNullable(view.report()));
    }

    /** Returns the id of the leader, or null if no node reports that it leads. */
    @Nullable
    Integer leader() {
        return leader == null ? null : leader.id();
    }

    Card card(View view) {
        NodeReport report = view.report();
        if (report != null) {
            Card own = NodeCards.own(report);
            // The rest of a reason lists the unreachable nodes, which have cards of their own here.
            String note = own.note().split(";", 2)[0];
            return Card.of(
                    view.id(),
                    own.condition(),
                    own.epoch(),
                    reportedLag(view.id()).orElse(own.lag()),
                    note);
        }
        Lag lag = leader == null ? null : Lag.between(view.applied(), leader.committed());
        return switch (view.state()) {
            case STARTING -> Card.of(view.id(), Condition.STARTING, null, lag, "Waiting for its first answer.");
            case RUNNING -> Card.of(view.id(), Condition.UNREACHABLE, null, lag, "It runs but does not answer.");
            case RESTARTING -> Card.of(view.id(), Condition.RESTARTING, null, lag, "Shutting down gracefully.");
            case PAUSED -> Card.of(view.id(), Condition.PAUSED, null, lag, "Frozen, with its connections open.");
            case KILLED -> Card.of(view.id(), Condition.KILLED, null, lag, "Its data is still on disk.");
            case EXITED, ABSENT -> Card.of(view.id(), Condition.STOPPED, null, lag, "Its process has exited.");
        };
    }

    /** Takes both positions from the leader's report, because the reports of two nodes are of different moments. */
    private Optional<Lag> reportedLag(int id) {
        NodeReport from = leader;
        if (from == null) {
            return Optional.empty();
        }
        return from.peers().stream()
                .filter(peer -> peer.id() == id)
                .flatMap(peer -> Stream.ofNullable(peer.acknowledged()))
                .findFirst()
                .map(acknowledged -> Lag.between(acknowledged, from.committed()));
    }

    Summary summary(List<Integer> voters) {
        int all = views.size();
        long serving = views.stream().filter(View::serves).count();
        long running = views.stream()
                .filter(view -> voters.contains(view.id()))
                .filter(view ->
                        !List.of(State.KILLED, State.PAUSED, State.EXITED).contains(view.state()))
                .count();
        int quorum = voters.size() / 2 + 1;
        if (leader != null) {
            String leads = "Node " + leader.id() + " leads epoch " + leader.epoch() + ", and ";
            return serving == all
                    ? new Summary(Tone.GOOD, "Healthy", leads + "all " + all + " nodes serve.")
                    : new Summary(Tone.WARNING, "Degraded", leads + serving + " of " + all + " nodes serve.");
        }
        return running >= quorum
                ? new Summary(Tone.WARNING, "No leader", "Writes wait until the nodes have elected one.")
                : new Summary(
                        Tone.BAD,
                        "No leader",
                        "A quorum needs " + quorum + " of " + voters.size() + " voters. Restart or resume "
                                + (quorum - running == 1 ? "one." : quorum - running + "."));
    }

    /** Returns the recipes of the node that has applied the most, or nothing if no node answers. */
    Optional<Recipes> recipes() {
        return reports()
                .filter(report -> report.recipes() != null)
                .max(Comparator.comparing(NodeReport::ready).thenComparingLong(NodeReport::applied))
                .map(NodeReport::recipes);
    }
}
