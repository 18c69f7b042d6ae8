package io.zab.zookeeper.sim;

import io.zab.testkit.internal.sim.RunControl;
import io.zab.zookeeper.internal.state.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The end of a run: the sessions recover, the leader is replaced, and the cluster is idle. */
final class CalmChecks {
    private final ZkRun run;
    private final RunControl control;
    private final long timeout;
    private final long followerTimeout;
    private final long deadline;
    private boolean recovered;
    private boolean done;

    CalmChecks(ZkRun run, RunControl control) {
        this.run = run;
        this.control = control;
        this.timeout = run.timing().sessionMax();
        this.followerTimeout = run.timing().followerTimeout();
        this.deadline = run.now() + 10 * timeout + 60 * followerTimeout;
    }

    boolean hasRecovered() {
        return recovered;
    }

    boolean isDone() {
        return done;
    }

    void start() {
        whenQuiet(this::replaceLeader);
    }

    /** Waits until only the live clients have sessions, and nothing has changed for a session timeout. */
    private void whenQuiet(Runnable next) {
        run.check(run.now() < deadline, "SessionsSettle", "the sessions %s do not settle", connections());
        List<Object> before = observe();
        boolean clean = isClean();
        run.after(clean ? timeout + followerTimeout : followerTimeout, () -> {
            if (clean && isClean() && before.equals(observe())) {
                next.run();
            } else {
                whenQuiet(next);
            }
        });
    }

    private List<Object> observe() {
        return List.of(control.committed(), connections(), run.readyNodes());
    }

    private Map<SimClient, Integer> connections() {
        Map<SimClient, Integer> numbers = new LinkedHashMap<>();
        run.liveClients().forEach(client -> numbers.put(client, client.isConnected() ? client.connections : -1));
        return numbers;
    }

    private boolean isClean() {
        State state = run.log.state();
        List<SimClient> live = run.liveClients();
        return state.sessions().byId().size() == live.size()
                && state.tree().index().ephemeralCount() == live.size()
                && live.stream().allMatch(client -> client.isConnected() && run.log.isOpen(client.session))
                && run.readyNodes().stream().anyMatch(SimNode::isLeading);
    }

    private void replaceLeader() {
        List<SimNode> ready = run.readyNodes();
        SimNode leader = ready.stream().filter(SimNode::isLeading).findAny().orElseThrow();
        long epoch = leader.epoch();
        Map<SimClient, Integer> kept = connections();
        // The default session timeouts start at four follower timeouts.
        kept.keySet()
                .removeIf(client -> client.link().node.equals(leader)
                        || client.link().slow
                        || client.timeout < 4 * followerTimeout);
        recovered = true;
        control.restart(leader.id(), run.oneIn(2));
        run.after(followerTimeout * 3 / 2, () -> {
            boolean ordinary = ready.stream().allMatch(node -> node.equals(leader) || node.epoch() > epoch);
            whenQuiet(() -> {
                if (ordinary) {
                    kept.forEach(this::checkKept);
                }
                finish();
            });
        });
    }

    private void checkKept(SimClient client, int connection) {
        run.check(client.connections == connection, "ElectionKeepsClients", "%s had to reconnect", client);
        run.count(Activity.CONNECTIONS_KEPT_IN_ELECTIONS);
    }

    private void finish() {
        run.count(Activity.IDLE_PERIODS);
        long expected = SimNode.hash(run.log.state());
        for (SimNode node : run.readyNodes()) {
            run.check(
                    SimNode.hash(node.frontend().state()) == expected,
                    "SameState",
                    "the server of peer %d differs from a replay of the log",
                    node.id());
        }
        done = true;
    }
}
