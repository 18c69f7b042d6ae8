package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.protocol.Mark;
import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a healed cluster a fault of its links that does not end, and checks L13: the leadership moves to a voter with clean
 * links to all healthy nodes, these nodes serve again, and the number of transfers is bounded. A follower that is
 * cut from the leader must serve within two seconds.
 *
 * <p>In half of the runs with an operator, the voters change during the fault instead. L13 promises no transfer then, so the fault
 * ends after a while, and the cluster must meet the {@link Liveness} goals again.
 */
final class LastingLinkFault {
    /** Where the fault is. */
    enum Scope {
        LEADER_TO_ONE_FOLLOWER(true),
        AROUND_THE_LEADER(true),
        BETWEEN_TWO_FOLLOWERS(false),
        AROUND_A_FOLLOWER(false),
        EVERYWHERE(false),
        /** Around whichever node leads, like trouble that the leader's own traffic causes. */
        FOLLOWS_THE_LEADERSHIP(true);

        final boolean mayTransfer;

        Scope(boolean mayTransfer) {
            this.mayTransfer = mayTransfer;
        }

        boolean isOneLink() {
            return this == LEADER_TO_ONE_FOLLOWER || this == BETWEEN_TWO_FOLLOWERS;
        }
    }

    /** What happens to the packets. Only a single link gets the last three, which would otherwise cause an election. */
    enum Kind {
        LOSS,
        DELAY,
        CUT,
        CUT_ONE_WAY,
        DROPS_LARGE_PACKETS
    }

    private static final long SECOND = 1_000_000_000;

    /** After the run's earlier faults, a voter whose state machine has stalled is no target for 30 s. A transfer adds its cool-down. */
    private static final int QUIET_SECONDS = 32;

    private static final int COOL_DOWN_SECONDS = 62;

    /** It allows for a second attempt, because a lost {@code HandOver} can end in an election. */
    private static final int RECOVERY_SECONDS = 20;

    private static final int CUT_SECONDS = 2;

    /** A leader does not give way this early in an epoch, and some runs use up an epoch every few writes. */
    private static final int NEW_EPOCH_SECONDS = 3;

    private static final int STABLE_SECONDS = 15;

    private static final int CHANGES_MAX = 8;

    private final SimCluster simulation;
    private final Options options;
    private final @Nullable Operator operator;
    private final QuorumView view;
    private final SplittableRandom random;
    private final Scope scope;
    private final Kind kind;
    private final int lossPercent;
    private final long delayNanos;

    /** The node whose links are all faulty, or 0. */
    private int unhealthy;

    LastingLinkFault(SimCluster simulation, Options options, @Nullable Operator operator) {
        this.simulation = simulation;
        this.options = options;
        this.operator = operator;
        view = new QuorumView(simulation, options, simulation.model(), HealthyQuorum.all(options.peers));
        random = Randoms.of(options.seed, "lasting link fault");
        scope = Scope.values()[random.nextBoolean() ? random.nextInt(2) : random.nextInt(Scope.values().length)];
        kind = Kind.values()[random.nextInt(scope.isOneLink() ? Kind.values().length : 2)];
        lossPercent = random.nextInt(15, 26);
        delayNanos = random.nextLong(150, 301) * 1_000_000;
    }

    void run(long until) {
        if (!pass(QUIET_SECONDS - NEW_EPOCH_SECONDS + (simulation.hasTransferred() ? COOL_DOWN_SECONDS : 0), until)) {
            return;
        }
        long fullEpochs = fullEpochs();
        if (!pass(NEW_EPOCH_SECONDS, until)) {
            return;
        }
        int first = leader().id();
        long before = simulation.linkTransfers().count();
        simulation.note(0, "FAULT", "lasting " + kind + " " + scope + ", leader " + first, scope.ordinal());
        List<Integer> voters = ids().filter(
                        id -> simulation.model().voterSets().committed().contains(PeerId.of(id)))
                .boxed()
                .toList();
        // Among fewer than three voters, none can have better links than the leader.
        boolean tooFew = voters.size() < 3;
        int cutFrom = inject(
                first, tooFew ? ids().limit(options.layout.listening()).boxed().toList() : voters);
        if (operator != null && (tooFew || random.nextBoolean())) {
            changeVoters(operator, until);
            return;
        }
        boolean follows = scope == Scope.FOLLOWS_THE_LEADERSHIP;
        if (cutFrom != 0 && (kind == Kind.CUT || kind == Kind.CUT_ONE_WAY)) {
            checkPromptService(cutFrom, fullEpochs, until);
        }
        // Such trouble must have had the time to bring the leadership back to the first leader twice.
        if (!pass(follows ? 2 * (voters.size() * RECOVERY_SECONDS + COOL_DOWN_SECONDS) : RECOVERY_SECONDS, until)) {
            return;
        }
        if (scope.isOneLink() || (unhealthy != 0 && !follows)) {
            checkService(cutFrom == 0 ? List.of(unhealthy) : List.of(first, cutFrom), until);
        } else {
            pass(STABLE_SECONDS, until);
        }
        long transfers = simulation.linkTransfers().count() - before;
        int most = !scope.mayTransfer ? 0 : follows ? 2 * voters.size() : 2;
        if (transfers > most) {
            throw broken(
                    "the leadership was transferred " + transfers + " times, but at most " + most + " are allowed");
        }
    }

    /** Requests changes at random times, so that some precede a transfer and others meet one in progress. Then it ends the fault. */
    private void changeVoters(Operator operator, long until) {
        long window = (random.nextBoolean() ? CUT_SECONDS : RECOVERY_SECONDS) * SECOND;
        for (int i = random.nextInt(1, CHANGES_MAX + 1); i > 0; i--) {
            simulation.after(random.nextLong(1, window), () -> operator.requestValidChange(view.leader()));
        }
        if (!pass(RECOVERY_SECONDS + STABLE_SECONDS, until)) {
            return;
        }
        HealthyQuorum all = HealthyQuorum.all(options.peers);
        simulation.note(0, "HEAL", all, all.hashCode());
        forEachLink((a, b) -> {
            simulation.network().degrade(a, b, LinkDefect.NONE);
            simulation.network().heal(a, b);
        });
        new Liveness(simulation, options, simulation.model(), simulation.load(), all).check(until);
    }

    /** Impairs links of the leader or of other candidates. Returns the follower whose link to the leader is faulty, or 0. */
    private int inject(int leader, List<Integer> candidates) {
        List<Integer> followers = new ArrayList<>(candidates);
        followers.remove(Integer.valueOf(leader));
        int follower = followers.remove(random.nextInt(followers.size()));
        switch (scope) {
            case LEADER_TO_ONE_FOLLOWER -> impair(leader, follower);
            case BETWEEN_TWO_FOLLOWERS -> impair(follower, followers.getFirst());
            case AROUND_THE_LEADER, FOLLOWS_THE_LEADERSHIP -> impairAround(leader);
            case AROUND_A_FOLLOWER -> impairAround(follower);
            case EVERYWHERE -> forEachLink(this::impair);
        }
        return scope == Scope.LEADER_TO_ONE_FOLLOWER ? follower : 0;
    }

    private void impairAround(int node) {
        unhealthy = node;
        forEachLink((a, b) -> {
            if (a == node || b == node) {
                impair(a, b);
            } else {
                simulation.network().degrade(a, b, LinkDefect.NONE);
            }
        });
    }

    private void impair(int a, int b) {
        SimNetwork network = simulation.network();
        switch (kind) {
            case LOSS -> network.degrade(a, b, new LinkDefect(lossPercent, 0, false));
            case DELAY -> network.degrade(a, b, new LinkDefect(0, delayNanos, false));
            case DROPS_LARGE_PACKETS -> network.degrade(a, b, new LinkDefect(0, 0, true));
            case CUT -> {
                network.block(a, b, true);
                network.block(b, a, true);
            }
            case CUT_ONE_WAY -> {
                boolean forth = random.nextBoolean();
                network.block(forth ? a : b, forth ? b : a, true);
            }
        }
    }

    private long fullEpochs() {
        return simulation.coverage().count(Mark.HANDED_OVER_TO_ITSELF);
    }

    private void checkPromptService(int follower, long fullEpochsBefore, long until) {
        SimProcess process = simulation.process(follower);
        if (process == null) {
            return;
        }
        SimRequest request = simulation.load().submit(process, STABLE_SECONDS * SECOND);
        if (pass(CUT_SECONDS, until) && !request.isApplied() && fullEpochs() == fullEpochsBefore) {
            throw broken(
                    "peer " + follower + " has not applied " + request + " within " + CUT_SECONDS + " s of the cut");
        }
    }

    /** Requires a leader without a faulty link, which then stays and serves every healthy node. */
    private void checkService(List<Integer> unfit, long until) {
        SimProcess leader = leader();
        if (unfit.contains(leader.id())) {
            throw broken("peer " + leader.id() + " leads, although another voter has clean links to all healthy nodes");
        }
        List<SimRequest> requests = new ArrayList<>();
        List<SimRead> reads = new ArrayList<>();
        for (int id : ids().filter(id -> id != unhealthy).toArray()) {
            SimProcess process = simulation.process(id);
            if (process != null) {
                requests.add(simulation.load().submit(process, STABLE_SECONDS * SECOND));
                reads.add(simulation.load().read(process, STABLE_SECONDS * SECOND));
            }
        }
        if (!pass(STABLE_SECONDS, until)) {
            return;
        }
        if (!requests.stream().allMatch(SimRequest::isApplied)
                || !reads.stream().allMatch(SimRead::hasRun)) {
            throw broken("some of the requests " + requests + " or reads " + reads + " did not succeed");
        }
        if (leader().id() != leader.id()) {
            throw broken("peer " + leader.id()
                    + " has lost the leadership, although its links to the healthy nodes are clean");
        }
    }

    /** Runs with one write per second at a random node. Returns false if the run ends first. */
    private boolean pass(int seconds, long until) {
        for (int i = 0; i < seconds; i++) {
            SimProcess writer = simulation.process(1 + random.nextInt(options.peers));
            if (writer != null && writer.clients().outstanding() == 0) {
                simulation.load().submit(writer, STABLE_SECONDS * SECOND);
            }
            for (long end = simulation.now() + SECOND; simulation.now() < end; ) {
                if (!simulation.stepLiveness(until)) {
                    return false;
                }
            }
            SimProcess leader = view.leader();
            if (scope == Scope.FOLLOWS_THE_LEADERSHIP && unhealthy != 0 && leader != null) {
                impairAround(leader.id());
            }
        }
        return true;
    }

    private SimProcess leader() {
        SimProcess leader = view.leader();
        if (leader == null) {
            throw broken("no leader has a quorum");
        }
        return leader;
    }

    private IntStream ids() {
        return IntStream.rangeClosed(1, options.peers);
    }

    private void forEachLink(BiConsumer<Integer, Integer> action) {
        ids().forEach(a -> ids().filter(b -> b > a).forEach(b -> action.accept(a, b)));
    }

    private Violation broken(String what) {
        return new Violation("LastingLinkFault", "L13", kind + " " + scope + ": " + what + ": " + view.describeAll());
    }
}
