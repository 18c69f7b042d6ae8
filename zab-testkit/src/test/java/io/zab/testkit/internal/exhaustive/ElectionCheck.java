package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.protocol.PeerStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks leader election after a bootstrapped cluster's links are permanently reduced to a graph. Time advances in
 * lockstep, messages take one round, and disks sync immediately. A link that is blocked both ways breaks at once. A
 * one-way link stays up until a peer closes it, and is never re-established.
 */
final class ElectionCheck {
    private static final long ROUND_NANOS = 20_000_000;
    private static final long SECOND = 1_000_000_000 / ROUND_NANOS;
    /**
     * Ten follower timeouts to elect a leader. Half of that is used to check that a graph without a quorum has none.
     */
    private static final long ROUNDS_MAX = 10 * SECOND;

    private static final long ROUNDS_WITHOUT_QUORUM = 5 * SECOND;
    /** A leader counts as stable after this long. */
    private static final long STABLE_ROUNDS = 2 * SECOND;
    /** The grace period for noticing one-way links and lost followers. */
    private static final long DETECTION_ROUNDS = 3 * SECOND;

    private record InFlight(int from, int to, Message message) {}

    private final LinkGraph graph;
    private final Member[] members;
    private final long[][] links;
    private List<InFlight> inFlight = new ArrayList<>();
    private final StringBuilder problems = new StringBuilder();
    private int leader;
    private long leadsSince;
    private long round;

    private ElectionCheck(LinkGraph graph, PathBuilder bootstrapped) {
        int size = graph.size();
        this.graph = graph;
        this.members = new Member[size + 1];
        this.links = new long[size + 1][size + 1];
        int[] state = bootstrapped.state();
        for (int a = 1; a <= size; a++) {
            members[a] = bootstrapped
                    .world()
                    .members()
                    .copy(state[bootstrapped.world().at().member(a)]);
            members[a].sendPings();
            for (int b = 1; b <= size; b++) {
                links[a][b] = a == b
                        ? 0
                        : StateLayout.number(state[bootstrapped.world().at().link(a, b)]);
            }
        }
    }

    /** Runs the election and returns the problems found, or an empty string. */
    static String check(LinkGraph graph, PathBuilder bootstrapped) {
        return new ElectionCheck(graph, bootstrapped).run();
    }

    private String run() {
        for (int a = 1; a <= graph.size(); a++) {
            for (int b = 1; b <= graph.size(); b++) {
                if (a != b && !graph.carries(a, b) && !graph.carries(b, a)) {
                    down(a, b);
                }
            }
        }
        boolean able = graph.anyReachesQuorum();
        long end = able ? ROUNDS_MAX : ROUNDS_WITHOUT_QUORUM;
        while (round < end
                && !(able && leader != 0 && round - leadsSince >= STABLE_ROUNDS && round > DETECTION_ROUNDS)) {
            round();
        }
        if (able && (leader == 0 || round - leadsSince < STABLE_ROUNDS)) {
            problems.append("no stable leader; ");
        }
        if (!able && leader != 0) {
            problems.append(leader).append(" still leads without a quorum; ");
        }
        if (problems.length() > 0) {
            for (int a = 1; a <= graph.size(); a++) {
                PeerStatus status = members[a].peer().status();
                problems.append(a + " " + status.role() + " " + status.leader() + " epoch " + status.epoch() + ", ");
            }
        }
        return problems.toString();
    }

    private void round() {
        round++;
        List<InFlight> arriving = inFlight;
        inFlight = new ArrayList<>();
        for (InFlight one : arriving) {
            if (links[one.to][one.from] != 0) {
                feed(one.to, new Input.Deliver(PeerId.of(one.from), links[one.to][one.from], one.message));
            }
        }
        for (int a = 1; a <= graph.size(); a++) {
            if (members[a].log().pending() > 0) {
                feed(a, new Input.Sync());
            }
            feed(a, new Input.Pass(ROUND_NANOS));
        }
        checkLeader();
    }

    private void checkLeader() {
        int now = 0;
        for (int a = 1; a <= graph.size(); a++) {
            PeerStatus status = members[a].peer().status();
            if (status.role() == Role.LEADING && status.established() && (now == 0 || graph.reachesQuorum(a))) {
                now = a;
            }
        }
        if (now != leader) {
            leader = now;
            leadsSince = round;
        }
        if (leader != 0 && !graph.reachesQuorum(leader) && round > DETECTION_ROUNDS) {
            problems.append(leader).append(" leads without a quorum; ");
        }
    }

    private void feed(int to, Input input) {
        members[to].step(input);
        Member.Done done = members[to].take();
        for (Member.Sending one : done.sent()) {
            int other = one.to().value();
            if (graph.carries(to, other)) {
                inFlight.add(new InFlight(to, other, one.message()));
            }
        }
        for (Event event : done.events()) {
            if (event instanceof Event.RoleChanged change
                    && change.to() == Role.LEADING
                    && !graph.reachesQuorum(to)
                    && round > DETECTION_ROUNDS) {
                problems.append(to).append(" is elected but cannot reach a quorum; ");
            }
        }
        for (PeerId other : done.broken()) {
            links[to][other.value()] = 0;
            if (graph.carries(to, other.value())) {
                down(other.value(), to);
            }
        }
    }

    private void down(int a, int b) {
        long link = links[a][b];
        if (link != 0) {
            links[a][b] = 0;
            feed(a, new Input.LinkDown(PeerId.of(b), link));
        }
    }
}
