package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import io.zab.message.BootId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.StorageId;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntConsumer;

/** The transition system of a small cluster: the choices enabled in a state, and the state that each leads to. */
final class TransitionSystem {
    /**
     * The deadline of every request and read. It is too large for {@link Fingerprint} to treat it as a timestamp, so it
     * hashes to the same value as time passes.
     */
    static final long NEVER = Fingerprint.EPOCH + (1L << 51);

    static final long WALL_MILLIS = 1_700_000_000_000L;
    static final long TICK_NANOS = 50_000_000;
    /**
     * The most clock ticks that one timeout choice runs. They cover the protocol's longest wait, which is two follower
     * timeouts.
     */
    static final int ROUNDS_OF_A_TIMEOUT = 44;

    /** How many peer states and model states to cache. Each of the two caches then takes about 30 MB. */
    private static final int KEPT = 1 << 12;

    static final PeerSettings.Timings TIMINGS = new PeerSettings.Timings(
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofMillis(900),
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(25),
            Duration.ofSeconds(1),
            Duration.ofMillis(300));

    private final Cluster cluster;
    private final int size;
    private final StateLayout at;
    private final Messages messages = new Messages();
    private final Members members;
    private final InvariantChecker checker;
    /** Gives a number to each distinct {@link Opening}, so that a link-up input can be encoded in one long. */
    private final Map<Opening, Integer> openings = new HashMap<>();

    TransitionSystem(int size) {
        this(new Cluster(size, size));
    }

    TransitionSystem(Cluster cluster) {
        this(cluster, KEPT);
    }

    /** Caches {@code kept} peer states and model states, and rebuilds others on demand. */
    TransitionSystem(Cluster cluster, int kept) {
        this.cluster = cluster;
        this.size = cluster.size();
        this.at = new StateLayout(size);
        ClassLayouts shapes = new ClassLayouts();
        this.members = new Members(shapes, messages, kept);
        this.checker = new InvariantChecker(shapes, kept);
    }

    static StorageId storage(int id, int directory) {
        return new StorageId(new UUID(7, id * 100L + directory));
    }

    static BootId boot(int id, int incarnation) {
        return new BootId(new UUID(8, id * 100L + incarnation));
    }

    static PeerSettings settings(int id, Cluster cluster, int incarnation) {
        return new PeerSettings(
                PeerId.of(id),
                cluster.listedBy(id),
                0,
                boot(id, incarnation),
                1 << 10,
                TIMINGS,
                PeerSettings.Limits.defaults(),
                cluster.level());
    }

    Cluster cluster() {
        return cluster;
    }

    int size() {
        return size;
    }

    StateLayout at() {
        return at;
    }

    Members members() {
        return members;
    }

    InvariantChecker checker() {
        return checker;
    }

    Messages messages() {
        return messages;
    }

    /** Returns the state in which all peers are down and all directories are empty. */
    int[] initial() {
        int[] state = new int[at.length()];
        for (int id = 1; id <= size; id++) {
            state[at.member(id)] = members.begin(new Member(id, cluster));
        }
        state[at.modelState()] = checker.begin(cluster);
        return state;
    }

    Members.Facts facts(int[] state, int id) {
        return members.facts(state[at.member(id)]);
    }

    // ---- Enabled choices

    void choices(int[] state, IntConsumer to) {
        int budget = state[at.budget()];
        for (int a = 1; a <= size; a++) {
            Members.Facts facts = facts(state, a);
            for (int b = 1; b <= size; b++) {
                if (a != b) {
                    ofPair(state, a, b, to);
                }
            }
            if (!facts.alive()) {
                to.accept(Choice.of(Choice.Kind.START, a, 0, 0));
                continue;
            }
            if (facts.pending() > 0) {
                to.accept(Choice.of(Choice.Kind.SYNC, a, 0, 0));
            }
            if (Budget.CRASH.in(budget) > 0) {
                for (int kept = 0; kept <= facts.pending(); kept++) {
                    to.accept(Choice.of(Choice.Kind.CRASH, a, 0, kept));
                }
            }
            if (Budget.WIPE.in(budget) > 0
                    && checker.of(state[at.modelState()])
                            .mayForget(checker.of(state[at.modelState()]).peer(a))) {
                to.accept(Choice.of(Choice.Kind.WIPE, a, 0, 0));
            }
            allowed(budget, Budget.TIMEOUT, Choice.of(Choice.Kind.TIMEOUT, a, 0, 0), to);
            allowed(budget, Budget.SUBMIT, Choice.of(Choice.Kind.SUBMIT, a, 0, 0), to);
            allowed(budget, Budget.READ, Choice.of(Choice.Kind.READ, a, 0, 0), to);
            allowed(budget, Budget.FORCE_LEADER, Choice.of(Choice.Kind.CANDIDATE, a, 0, 0), to);
        }
    }

    /**
     * Returns the default choice: the first delivery, sync, link change or restart, in peer order. Returns -1 if the
     * cluster is quiescent.
     */
    int defaultChoice(int[] state) {
        return defaultChoice(state, 0);
    }

    /** Returns the default choice among those that do not affect peer {@code without}. */
    int defaultChoice(int[] state, int without) {
        int[] first = {-1};
        choices(state, choice -> {
            if (first[0] < 0 && isDefault(Choice.kind(choice)) && Choice.actor(choice) != without) {
                first[0] = choice;
            }
        });
        return first[0];
    }

    private static boolean isDefault(Choice.Kind kind) {
        return switch (kind) {
            case DELIVER, SYNC, NOTICE, LINK, START -> true;
            default -> false;
        };
    }

    private static void allowed(int budget, Budget what, int choice, IntConsumer to) {
        if (what.in(budget) > 0) {
            to.accept(choice);
        }
    }

    /** Enumerates the choices between two peers in which a sends or acts. */
    private void ofPair(int[] state, int a, int b, IntConsumer to) {
        int budget = state[at.budget()];
        int link = state[at.link(a, b)];
        boolean alive = facts(state, a).alive();
        int queue = state[at.queue(a, b)];
        if (queue != 0) {
            to.accept(Choice.of(Choice.Kind.DELIVER, a, b, 0));
            int urgent = messages.firstUrgent(queue);
            if (urgent > 0) {
                to.accept(Choice.of(Choice.Kind.OVERTAKE, a, b, urgent));
            }
        }
        if (StateLayout.isUp(link, a, b)) {
            if (StateLayout.isBroken(link)) {
                to.accept(Choice.of(Choice.Kind.NOTICE, a, b, 0));
            } else if (a < b) {
                allowed(budget, Budget.BREAK, Choice.of(Choice.Kind.BREAK, a, b, 0), to);
            }
            allowed(budget, Budget.FORCE_LEADER, Choice.of(Choice.Kind.FOLLOW, a, b, 0), to);
        } else if (a < b && alive && !StateLayout.isUp(link, b, a) && mayLink(state, a, b)) {
            to.accept(Choice.of(Choice.Kind.LINK, a, b, 0));
        }
        if (alive && facts(state, a).established()) {
            allowed(budget, Budget.TRANSFER, Choice.of(Choice.Kind.TRANSFER, a, b, 0), to);
        }
    }

    /** Whether a handshake would succeed (rule B2). */
    private boolean mayLink(int[] state, int a, int b) {
        Members.Facts one = facts(state, a);
        Members.Facts other = facts(state, b);
        return one.alive()
                && other.alive()
                && (one.clusterId() == null
                        || other.clusterId() == null
                        || one.clusterId().equals(other.clusterId()));
    }

    // ---- Transitions

    /** Returns the state after {@code choice}. Throws if an invariant fails. */
    int[] after(int[] before, int choice) {
        int[] state = before.clone();
        int a = Choice.a(choice);
        int b = Choice.b(choice);
        PeerId other = PeerId.of(Math.max(1, b));
        switch (Choice.kind(choice)) {
            case DELIVER, OVERTAKE -> deliver(state, a, b, Choice.n(choice));
            case SYNC -> step(state, a, choice, new Input.Sync());
            case NOTICE -> notice(state, a, b);
            case LINK -> link(state, a, b);
            case START -> step(state, a, choice, new Input.Start());
            case CRASH -> down(spend(state, Budget.CRASH), a, choice, new Input.Crash(Choice.n(choice)));
            case WIPE -> down(spend(state, Budget.WIPE), a, choice, new Input.Wipe());
            case BREAK -> spend(state, Budget.BREAK)[at.link(a, b)] |= StateLayout.BROKEN;
            case TIMEOUT -> step(spend(state, Budget.TIMEOUT), a, choice, new Input.Timeout());
            case SUBMIT -> step(spend(state, Budget.SUBMIT), a, choice, new Input.Submit());
            case READ -> step(spend(state, Budget.READ), a, choice, new Input.Read());
            case CANDIDATE -> step(spend(state, Budget.FORCE_LEADER), a, choice, new Input.Coup(null));
            case FOLLOW -> step(spend(state, Budget.FORCE_LEADER), a, choice, new Input.Coup(other));
            case TRANSFER -> step(spend(state, Budget.TRANSFER), a, choice, new Input.Transfer(other));
            case CHANGE -> {
                step(state, a, choice, new Input.Change(b, Choice.n(choice)));
                // An added peer must answer a heartbeat, and observers get only the periodic ones.
                step(state, a, 4L << 60, new Input.Pass(TIMINGS.heartbeat().toNanos()));
            }
        }
        return state;
    }

    private int[] spend(int[] state, Budget what) {
        state[at.budget()] = what.minusOne(state[at.budget()]);
        return state;
    }

    private void deliver(int[] state, int a, int b, int place) {
        int queue = state[at.queue(a, b)];
        int message = messages.content(queue)[place];
        state[at.queue(a, b)] = messages.remove(queue, place);
        long link = StateLayout.number(state[at.link(a, b)]);
        long code = 1L << 60 | (long) message << 24 | link << 4 | a;
        Message content = messages.of(message);
        step(state, b, code, new Input.Deliver(PeerId.of(a), link, content));
    }

    private void notice(int[] state, int a, int b) {
        int link = state[at.link(a, b)];
        state[at.link(a, b)] = StateLayout.without(link, a, b);
        state[at.queue(b, a)] = 0;
        long code = 2L << 60 | StateLayout.number(link) << 4 | b;
        step(state, a, code, new Input.LinkDown(PeerId.of(b), StateLayout.number(link)));
    }

    private void link(int[] state, int a, int b) {
        int link = StateLayout.reconnected(state[at.link(a, b)]);
        state[at.link(a, b)] = link;
        Members.Facts ofA = facts(state, a);
        Members.Facts ofB = facts(state, b);
        up(state, a, b, ofB, StateLayout.number(link));
        up(state, b, a, ofA, StateLayout.number(link));
    }

    private void up(int[] state, int a, int b, Members.Facts theirs, long number) {
        Opening opening = Objects.requireNonNull(theirs.opening(), "a connected process has an opening");
        long which = openings.computeIfAbsent(opening, _ -> openings.size());
        step(state, a, 3L << 60 | which << 24 | number << 4 | b, new Input.LinkUp(PeerId.of(b), number, opening));
    }

    private void down(int[] state, int a, int choice, Input input) {
        for (int b = 1; b <= size; b++) {
            int link = a == b ? 0 : state[at.link(a, b)];
            if (link != 0) {
                state[at.link(a, b)] = StateLayout.without(link, a, b);
                state[at.queue(b, a)] = 0;
            }
        }
        step(state, a, choice, input);
    }

    private void step(int[] state, int id, long code, Input input) {
        Step step = members.step(state[at.member(id)], code, input);
        state[at.modelState()] = checker.check(state[at.modelState()], id, step);
        state[at.member(id)] = step.next();
        int[] to = step.to();
        for (int i = 0; i < to.length; i++) {
            int other = to[i];
            if (StateLayout.isUp(state[at.link(id, other)], other, id)) {
                int queue = at.queue(id, other);
                state[queue] = messages.add(state[queue], step.messages()[i]);
            }
        }
        for (PeerId other : step.broken()) {
            int b = other.value();
            state[at.link(id, b)] = StateLayout.without(state[at.link(id, b)], id, b);
            state[at.queue(b, id)] = 0;
        }
    }
}
