package io.zab.testkit.internal.sim;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.internal.model.Mix;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Observer;
import io.zab.testkit.internal.model.Violation;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run. The cluster runs under load and faults for a number of steps (events), with invariants checked
 * throughout. The run then heals a quorum and checks liveness.
 *
 * <p>A failed check throws {@link Violation}, and {@link #trace(int)} returns the trace.
 */
public final class SimCluster implements Environment {

    private static final int KEPT = 1024;

    private final Options options;
    private final Workload workload;
    private final boolean quorumLoss;
    private final EventQueue events = new EventQueue();
    private final Model model;
    private final Machines machines;
    private final SimNetwork network;
    private final Load load;
    private final Faults faults;
    /** Null unless the run has voter changes and observers. */
    private final @Nullable Operator operator;

    private final Timeline timeline;
    private final Coverage coverage = new Coverage();
    private final @Nullable ClientHistory history;
    private final SplittableRandom latencies;
    /** Precomputed trace labels, because most trace lines are messages. */
    private final String[] to;

    private long steps;
    private long hash;
    private long links;
    private boolean settled;
    private @Nullable Message lastHashed;
    private long lastHash;
    private final long[][] messages;
    private @Nullable HealTime healTime;
    private final LinkTransfers linkTransfers;
    private boolean hasTransferred;

    /**
     * Creates a run of the default workload.
     *
     * @param trace receives every event; may be null
     */
    public SimCluster(Options options, @Nullable PrintStream trace) {
        this(options, Workload.REGISTERS, trace, KEPT);
    }

    /**
     * Creates a run.
     *
     * @param workload the state machine and its requests
     * @param trace receives every event; may be null
     * @param kept the number of recent events to keep for reports
     */
    public SimCluster(Options options, Workload workload, @Nullable PrintStream trace, int kept) {
        this(options, workload, trace, kept, false);
    }

    private SimCluster(Options options, Workload workload, @Nullable PrintStream trace, int kept, boolean quorumLoss) {
        this.workload = workload;
        this.history = runsDefaultWorkload() ? new ClientHistory() : null;
        this.options = options;
        this.to = new String[options.peers + 1];
        Arrays.setAll(to, id -> "to " + id);
        this.messages = new long[options.peers + 1][options.peers + 1];
        this.quorumLoss = quorumLoss;
        List<Observer> observers = new ArrayList<>(quorumLoss ? Predicates.whateverIsLost() : Predicates.all());
        if (options.membership) {
            observers.add(new MembershipCounter(coverage));
        }
        this.model = new Model(options.peers, options.layout.founders(), observers);
        this.timeline = new Timeline(trace, kept);
        this.latencies = Randoms.of(options.timingSeed(), "latencies");
        this.machines = new Machines(this, options, model, latencies);
        this.network = new SimNetwork(this, options);
        this.linkTransfers = new LinkTransfers(this, options.peers);
        this.load = new Load(this, options, workload);
        this.faults = new Faults(this, options);
        this.operator = options.membership ? new Operator(this, options, faults) : null;
    }

    /**
     * Creates a run that ends with a loss of quorum.
     *
     * @param trace receives every event; may be null
     * @param kept the number of recent events to keep for reports
     */
    public static SimCluster beyondBudget(Options options, @Nullable PrintStream trace, int kept) {
        return new SimCluster(options, Workload.REGISTERS, trace, kept, true);
    }

    /** Runs to the end or to step {@code until}. A later call continues from there. */
    public void run(long until) {
        try {
            runThrough(until);
        } catch (Violation e) {
            // A violation that follows an undetectable rollback is expected.
            if (!areGuaranteesVoid()) {
                throw e;
            }
        }
        if (areGuaranteesVoid()) {
            coverage.hit(RollbackEvent.UNDETECTABLE);
            note(0, "NO GUARANTEES", String.valueOf(model.beyond()), 0);
        }
    }

    private void runThrough(long until) {
        if (steps == 0) {
            workload.start(new RunControl(this, options, faults));
            machines.startAll();
            network.start();
            load.start();
            faults.start();
            if (operator != null) {
                operator.start();
            }
        }
        while ((steps < options.steps || workload.needsMoreTime()) && steps < until && !areGuaranteesVoid()) {
            step();
        }
        if (steps < until && !areGuaranteesVoid() && (!quorumLoss || runQuorumLoss(until))) {
            HealthyQuorum healthyQuorum = heal(until);
            settle(until);
            Liveness liveness = new Liveness(this, options, model, load, healthyQuorum);
            liveness.check(until);
            healTime = liveness.time();
            if (operator != null && healTime != null) {
                operator.served();
            }
            if (options.badLinks && healTime != null) {
                new LastingLinkFault(this, options, operator).run(until);
            }
            if (options.pacing && healTime != null) {
                new PacingCheck(this, options).run(until);
            }
        }
        if (areGuaranteesVoid()) {
            return;
        }
        scan();
        if (steps < until) {
            workload.end();
            checkHistory();
        }
    }

    private void settle(long until) {
        workload.onHealed();
        while (!workload.isSettled()) {
            if (!stepLiveness(until)) {
                return;
            }
        }
        settled = true;
    }

    /** Whether the workload's clients have finished. */
    boolean isSettled() {
        return settled;
    }

    private void checkHistory() {
        if (history != null) {
            coverage.decided(history.check());
        }
    }

    /**
     * Causes a loss of quorum and then restores the directories. Returns false if the run ends first. Skipped before
     * bootstrap, when there is nothing to lose, and during an undetected rollback, which the restore guarantee does not
     * cover.
     */
    private boolean runQuorumLoss(long until) {
        if (!model.committed().sealed() || model.peers().stream().anyMatch(ModelPeer::rolledBack)) {
            return true;
        }
        faults.stop();
        network.endDelays();
        HealthyQuorum all = HealthyQuorum.all(options.peers);
        new HealPhase(this, options, all, Randoms.of(options.seed, "freeze")).begin();
        for (ModelPeer peer : model.peers()) {
            if (peer.corrupt()) {
                machines.kill(peer.id(), false, false); // The restart detects the corruption.
                machines.heal(peer.id());
            }
        }
        QuorumLossFault quorumLoss = new QuorumLossFault(this, options, model);
        quorumLoss.inject();
        if (!quorumLoss.isOver(until)) {
            return false;
        }
        quorumLoss.checkRefusal();
        quorumLoss.restoreDirectories();
        return true;
    }

    private void step() {
        steps++;
        try {
            if (!events.runNext()) {
                throw Violation.of("Liveness", "the event queue is empty");
            }
        } catch (RuntimeException e) {
            Violation violation = Violation.of("NeverThrows", "%s", e);
            violation.initCause(e);
            throw violation;
        }
        if (steps % options.statusEvery == 0 && !areGuaranteesVoid()) {
            scan();
        }
    }

    /** Whether the guarantees no longer apply because a quorum included an undetectably rolled-back directory. */
    private boolean areGuaranteesVoid() {
        return model.beyond() != null;
    }

    /** Runs one step of the liveness phase. Returns false if the run has ended. */
    boolean stepLiveness(long until) {
        if (steps >= until || areGuaranteesVoid()) {
            return false;
        }
        step();
        return true;
    }

    private void scan() {
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = machines.process(id);
            if (process != null) {
                model.listeners().status(process.model(), process.status());
            }
        }
    }

    /** Stops the load and new faults, and heals a quorum. Faults outside that quorum remain. */
    private HealthyQuorum heal(long until) {
        HealthyQuorum last = operator == null ? null : operator.awaitSuccess(until);
        faults.stop();
        network.endDelays();
        if (operator != null) {
            operator.finish();
        } else {
            last = quorumLoss
                    ? HealthyQuorum.all(options.peers)
                    : new LaggingPeerFault(this, options, model).await(until);
        }
        load.stop();
        HealthyQuorum healthyQuorum =
                last != null ? last : HealthyQuorum.choose(options, model, Randoms.of(options.seed, "core"));
        note(0, "HEAL", healthyQuorum, healthyQuorum.hashCode());
        new HealPhase(this, options, healthyQuorum, Randoms.of(options.seed, "freeze")).begin();
        faults.maybeRequestLastTransfer();
        return healthyQuorum;
    }

    // ---- Components

    Machines machines() {
        return machines;
    }

    @Nullable
    SimProcess process(int id) {
        return machines.process(id);
    }

    SimNetwork network() {
        return network;
    }

    Load load() {
        return load;
    }

    boolean faultsAreOn() {
        return faults.areOn();
    }

    Set<PeerId> refusedLeaders() {
        return faults.refusedLeaders();
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    boolean runsDefaultWorkload() {
        return workload == Workload.REGISTERS;
    }

    LinkTransfers linkTransfers() {
        return linkTransfers;
    }

    /** Whether any leader has handed over, for any reason. */
    boolean hasTransferred() {
        return hasTransferred;
    }

    long nextLink(int id) {
        return ++links;
    }

    // ---- Environment

    @Override
    public long now() {
        return events.now();
    }

    @Override
    public long clock(SimProcess process) {
        return machines.clock(process.id()).at(now());
    }

    void at(long time, Runnable action) {
        events.at(time, action);
    }

    void after(long nanos, Runnable action) {
        events.at(now() + nanos, action);
    }

    @Override
    public void schedule(SimProcess process, Work work, Runnable action) {
        long delay = switch (work) {
            case ROUND -> latencies.nextLong(1, 2 * options.hopNanos);
            case TICK -> machines.clock(process.id()).virtualNanosFor(options.tickNanos);
            case LOG_READ -> latencies.nextLong(1, 2 * readNanos());
            case LOG_WRITE -> latencies.nextLong(1, 2 * options.writeNanos);
            case LOG_SYNC -> latencies.nextLong(1, 2 * options.syncNanos);
            case PROVE -> options.proveNanos;
            case APPLY -> latencies.nextLong(1, 2 * options.applyNanos);
            case SNAPSHOT -> latencies.nextLong(1, 8 * options.syncNanos);
        };
        after(delay, () -> whenRunnable(process, work, action));
    }

    @Override
    public boolean wakeAfter(SimProcess process, long nanos, Runnable action) {
        after(machines.clock(process.id()).virtualNanosFor(nanos) + 1, () -> whenRunnable(process, Work.TICK, action));
        return true;
    }

    @Override
    public long applyStallNanos(SimProcess process) {
        return machines.applyStallNanos(process.id());
    }

    @Override
    public boolean isApplyBusy(SimProcess process) {
        return machines.isApplyBusy(process.id());
    }

    private long readNanos() {
        boolean slow = options.slowReads > 0 && faults.areOn() && latencies.nextInt(100) < options.slowReads;
        return slow ? options.timings.heartbeat().toNanos() : options.writeNanos;
    }

    /** Runs the work now, or once the process is no longer paused or stalled. */
    void whenRunnable(SimProcess process, Work work, Runnable action) {
        if (process.dead() || !machines.mayRun(process, work, action)) {
            return;
        }
        hash = Mix.in(Mix.in(hash, now()), process.id() * 8L + work.ordinal());
        action.run();
    }

    @Override
    public void transmit(SimProcess from, PeerId to, long link, Message message) {
        messages[from.id()][to.value()]++;
        note(from.id(), this.to[to.value()], message, hash(message));
        network.send(from, link, message);
        faults.atMessage(from, to.value(), message);
    }

    /** Caches the last hash, because a message is often broadcast and is hashed again by the network. */
    @SuppressWarnings("ReferenceEquality") // an identity check avoids reading the message
    long hash(Message message) {
        if (message != lastHashed) {
            lastHashed = message;
            lastHash = Say.hash(message);
        }
        return lastHash;
    }

    @Override
    public void disconnect(SimProcess from, PeerId to, long link, String why) {
        network.disconnect(from, link, why);
    }

    @Override
    public void crashed(SimProcess process, String where) {
        machines.crashed(process, where);
    }

    @Override
    public void closed(SimProcess process) {
        machines.closed(process);
    }

    @Override
    public void failed(SimProcess process, String why) {
        machines.failed(process, why);
    }

    @Override
    public boolean stopsItself(SimProcess process, Reason reason) {
        if (operator == null || reason != Reason.SUPERSEDED && reason != Reason.CONFIGURATION_REFUSED) {
            return false;
        }
        operator.stopped(process, reason);
        return true;
    }

    @Override
    public Model model() {
        return model;
    }

    @Override
    public void note(int peer, String verb, Object detail, long detailHash) {
        hash = Mix.in(Mix.in(Mix.in(hash, now()), peer), detailHash);
        timeline.add(steps, now(), peer, verb, detail);
    }

    @Override
    public void mark(int peer, Enum<?> mark) {
        coverage.hit(mark);
        if (mark == Mark.HANDED_OVER_FOR_POOR_LINKS) {
            linkTransfers.onGivingWay();
        }
        note(peer, "mark", mark, mark.ordinal());
        faults.atMark(peer, mark);
    }

    @Override
    public void performs(SimProcess process, StoreOp op) {
        beginDiskOperation(process.id(), process.incarnation(), DiskTrigger.of(op));
    }

    /** Called before a process opens its directory. */
    void beforeOpen(int peer, int incarnation) {
        beginDiskOperation(peer, incarnation, DiskTrigger.OPENED);
    }

    private void beginDiskOperation(int peer, int incarnation, @Nullable DiskTrigger moment) {
        machines.trials().begins(peer, moment);
        faults.atDisk(peer, incarnation, moment);
    }

    @Override
    public void step(SimProcess process, FailoverStep.Kind kind, @Nullable PeerId other, long epoch, String detail) {
        linkTransfers.onStep(process.id(), kind, other, epoch);
        if (kind == FailoverStep.Kind.HANDED_OVER) {
            hasTransferred = true;
        }
        faults.atStep(process, kind);
        load.atStep(kind);
    }

    @Override
    public @Nullable ClientHistory history() {
        return history;
    }

    @Override
    public Application application(PeerId peer) {
        return workload.application(peer);
    }

    @Override
    public int groupMax() {
        return options.groupMax;
    }

    @Override
    public int snapshotEvery() {
        return options.snapshotEvery;
    }

    @Override
    public boolean shrinksState() {
        return Randoms.of(options.seed, "shrinking").nextInt(8) == 0;
    }

    // ---- Results

    /** Returns the number of events executed. */
    public long steps() {
        return steps;
    }

    /** Returns the cluster size. */
    public int peers() {
        return options.peers;
    }

    /** Returns the number of messages sent between members of the healthy quorum. */
    long messagesAmong(HealthyQuorum healthyQuorum) {
        long sum = 0;
        for (int from : healthyQuorum.peers()) {
            for (int to : healthyQuorum.peers()) {
                sum += messages[from][to];
            }
        }
        return sum;
    }

    /** Returns a hash of the trace, which is equal for runs of the same seed in any JVM. */
    public long traceHash() {
        return hash;
    }

    /** Returns the faults injected so far, in order. */
    public List<Decision> decisions() {
        return List.copyOf(faults.decisions());
    }

    /** Returns the recovery times, or null if the run has not reached that point. */
    public @Nullable HealTime healTime() {
        return healTime;
    }

    /** Returns the branch and fault counts. */
    public Coverage coverage() {
        return coverage;
    }

    /** Returns the number of trace lines, excluding heartbeats and pings. */
    public long lines() {
        return timeline.lines();
    }

    /** Returns the options and at most {@code lines} trace lines: the last ones and the most important earlier ones. */
    public String condensedTrace(int lines) {
        return options + "\n" + timeline.condensed(lines);
    }

    /** Returns the options and the last {@code lines} trace lines. */
    public String trace(int lines) {
        return options + "\n" + timeline.tail(lines);
    }
}
