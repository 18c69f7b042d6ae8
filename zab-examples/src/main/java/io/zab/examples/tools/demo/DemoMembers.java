package io.zab.examples.tools.demo;

import io.zab.examples.tools.demo.ControlledNode.State;
import io.zab.examples.tools.demo.ControlledNode.View;
import io.zab.http.internal.admin.MembersRoute;
import io.zab.http.internal.page.MemberReport;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The voters of the web demo, and the actions that change them or stop an observer. Thread-safe. */
final class DemoMembers {
    private static final Duration CHANGE = Duration.ofSeconds(20);

    private final List<ControlledNode> nodes;
    private final NodeClient client;
    private final Background.Step awaitReport;

    // Guarded by this.
    private MemberReport last;
    private CompletableFuture<?> changing = CompletableFuture.completedFuture(true);

    /** @param awaitReport waits until the nodes may have been polled again */
    DemoMembers(List<ControlledNode> nodes, int founders, NodeClient client, Background.Step awaitReport) {
        this.nodes = nodes;
        this.client = client;
        this.awaitReport = awaitReport;
        this.last = new MemberReport(
                IntStream.rangeClosed(1, founders).boxed().toList(), List.of(), List.of(), 2, null, null);
    }

    /** Returns the nodes that are on the page. */
    List<View> views() {
        return nodes.stream()
                .map(ControlledNode::view)
                .filter(view -> view.state() != State.ABSENT)
                .toList();
    }

    /** Returns the leader's voters, or the last leader's. All other nodes on the page are observers. */
    synchronized MemberReport report(boolean started) {
        List<View> views = views();
        Integer leader = new ClusterCards(views).leader();
        if (leader != null) {
            last = Objects.requireNonNullElse(nodes.get(leader - 1).members(), last);
        }
        List<MemberReport.Observer> observers = views.stream()
                .filter(view -> !last.votes(view.id()))
                .map(view -> last.observers().stream()
                        .filter(known -> leader != null && known.id() == view.id())
                        .findFirst()
                        .orElse(new MemberReport.Observer(view.id(), null)))
                .toList();
        return new MemberReport(
                last.voters(),
                last.pendingVoters(),
                observers,
                last.level(),
                started ? spare() : null,
                last.clusterId());
    }

    private @Nullable Integer spare() {
        return nodes.stream()
                .map(ControlledNode::view)
                .filter(view -> view.state() == State.ABSENT)
                .map(View::id)
                .findFirst()
                .orElse(null);
    }

    /** Returns all actions that apply to a node now. */
    synchronized List<String> actions(View view, MemberReport members) {
        List<String> actions = new ArrayList<>(view.actions());
        // Without a leader, the last report may have missed a change.
        if (changing.isDone() && members.pendingVoters().isEmpty() && new ClusterCards(views()).leader() != null) {
            if (!members.votes(view.id())) {
                if (view.serves()) {
                    actions.add("promote");
                }
                if (actions.contains("restart")) {
                    actions.add("stop");
                }
            } else if (members.voters().size() > 1) {
                actions.add("demote");
            }
        }
        return actions;
    }

    /**
     * Begins an action without blocking.
     *
     * @throws IllegalStateException if the action does not apply now
     */
    synchronized CompletableFuture<?> begin(int id, String action) {
        ControlledNode node = nodes.get(id - 1);
        if (!List.of("promote", "demote", "stop").contains(action)) {
            return node.begin(action);
        }
        List<String> allowed = actions(node.view(), report(true));
        Integer leader = new ClusterCards(views()).leader();
        if (leader == null || !allowed.contains(action)) {
            throw new IllegalStateException("This action needs a leader and no voter change in progress, and must suit"
                    + " the node. The node now allows " + allowed);
        }
        if (action.equals("stop")) {
            return node.begin(action);
        }
        changing = CompletableFuture.runAsync(
                () -> change(nodes.get(leader - 1), id, action.equals("promote")),
                task -> Thread.ofPlatform().name(action).start(task));
        return changing;
    }

    private boolean shows(int id, boolean voter) {
        MemberReport members = report(true);
        return members.pendingVoters().isEmpty() && members.votes(id) == voter;
    }

    private void change(ControlledNode leader, int id, boolean add) {
        // Every node restarts with the full list, so the settings count as updated.
        String path = MembersRoute.PATH + "?settingsUpdated=true&timeout=" + CHANGE.toMillis()
                + (add ? "&add=" : "&remove=") + id;
        try {
            NodeClient.Answer answer =
                    client.send(leader.process().http(), "POST", path, new byte[0], CHANGE.plusSeconds(2));
            if (answer.status() != 200) {
                throw new IllegalStateException(answer.error());
            }
            // Keep the buttons off until the page shows the result.
            long deadline = System.nanoTime() + Duration.ofSeconds(5).toNanos();
            while (!shows(id, add) && System.nanoTime() - deadline < 0) {
                awaitReport.run();
            }
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
