package io.zab.recipes.sim;

import io.zab.MountHost;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.protocol.PeerSettings;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Application;
import io.zab.testkit.internal.sim.Randoms;
import io.zab.testkit.internal.sim.RunControl;
import io.zab.testkit.internal.sim.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The recipes in one simulated run. The seed chooses the lease, the recipes and the pace of their operations. After
 * healing, the operations stop and the recipes must come to rest.
 */
final class RecipeRun implements Workload {
    static final int PAYLOAD_BYTES = 256;

    private static final List<Function<RecipeRun, RecipeWorkload>> RECIPES = List.of(
            LockWorkload::new,
            QueueWorkload::new,
            ConfigWorkload::new,
            WorkGroupWorkload::new,
            CounterWorkload::new,
            LatchWorkload::new,
            BarrierWorkload::new);

    /** A node starts no operation while it has so many requests whose futures have not completed. */
    private static final int PENDING_MAX = 12;

    private static final int FILLER_RECORDS = 40;

    final SplittableRandom random;
    final ClientChecks clients = new ClientChecks(this);
    final RenewalChecks renewals = new RenewalChecks(this);
    final WallClocks wallClocks = new WallClocks(this);

    private final Map<Activity, Long> counts = new EnumMap<>(Activity.class);
    private final List<RecipeWorkload> workloads = new ArrayList<>();
    private final Map<Integer, SimNode> nodes = new TreeMap<>();
    private final Map<SimNode, Integer> pending = new HashMap<>();
    private final int leases;
    private final boolean hasJobs;
    private final boolean backlogsHaveWork;
    final boolean hasBudget;
    private final boolean hasApplications;
    private RunControl control;
    private Reference reference;
    private SessionChecks sessions;
    private RestCheck rest;
    private long leaseNanos;
    private long paceNanos;
    private boolean fastRelease;
    private boolean fillsLog;
    private boolean upgrades;
    private boolean saturated;
    private boolean backlogs;

    /** Whether the run has only a queue with long backlogs, on which consumers take and acknowledge in batches. */
    boolean prefetches;

    private boolean hasClients;
    private Violation violation;

    /** @param leases the least duration of the faults */
    RecipeRun(long seed, int leases) {
        this.leases = leases;
        hasJobs = seed % 3 == 0;
        backlogsHaveWork = seed % 6 == 1;
        hasBudget = seed % 20 == 10;
        hasApplications = seed % 9 == 2;
        random = Randoms.of(seed, "recipes");
    }

    // ---- The run

    @Override
    public void start(RunControl started) {
        control = started;
        long timeout = control.timings().followerTimeout().toNanos();
        leaseNanos = timeout * random.nextInt(2, 4);
        paceNanos = timeout * control.peers() / random.nextInt(4, 24);
        fastRelease = oneIn(backlogs ? 2 : 4);
        fillsLog = !oneIn(3);
        reference = new Reference(settings(PeerId.of(1)));
        sessions = new SessionChecks(this);
        if (prefetches) {
            workloads.add(new QueueWorkload(this));
        } else if (hasBudget) {
            workloads.addAll(List.of(new BudgetWorkload(this), new LockWorkload(this)));
        }
        if (backlogs && backlogsHaveWork && !prefetches) {
            workloads.addAll(List.of(new WorkGroupWorkload(this), new QueueWorkload(this)));
        } else if (backlogs && !hasBudget && !oneIn(4)) {
            workloads.add(new LockWorkload(this));
        }
        while (workloads.isEmpty()) {
            RECIPES.stream().filter(_ -> random.nextInt(5) < 2).forEach(recipe -> workloads.add(recipe.apply(this)));
        }
        // Applications are told apart only from version 3.
        if (hasApplications && !upgrades) {
            workloads.add(new ApplicationWorkload(this));
        }
        if (hasJobs) {
            workloads.add(new JobWorkload(this));
        }
        note(
                0,
                "RECIPES",
                "lease " + leaseNanos / 1_000_000 + " ms, fast release " + fastRelease + ", "
                        + workloads.stream()
                                .map(each -> each.getClass().getSimpleName())
                                .toList());
        suspendFaultsLater(timeout / random.nextInt(1, 6));
        if (fastRelease) {
            reportDeadPeers();
        }
    }

    /** Faults come faster than leases run out, so a partition rarely lasts long enough unless they pause. */
    private void suspendFaultsLater(long burstNanos) {
        control.after(random.nextLong(2 * burstNanos), () -> {
            long nanos = random.nextLong(leaseNanos * (oneIn(2) ? 1 : 3));
            control.suspendFaults(nanos);
            control.after(nanos, () -> suspendFaultsLater(burstNanos));
        });
    }

    /** Stands in for the transport's report of a refused connection. It is only made if the process has ended. */
    private void reportDeadPeers() {
        for (SimNode dead : nodes.values()) {
            if (!dead.isAlive()) {
                openNodes().forEach(node -> node.onPeerGone(dead.id()));
            }
        }
        control.after(control.timings().heartbeat().toNanos(), this::reportDeadPeers);
    }

    @Override
    public Application application(PeerId peer) {
        return new SimNode(this);
    }

    void onStart(SimNode node) {
        nodes.put(node.id(), node);
        workloads.forEach(workload -> workload.onStart(node));
        sessions.watch(node);
        actLater(node);
        if (backlogs) {
            Backlogs.start(this, node);
        }
    }

    private void actLater(SimNode node) {
        node.after(random.nextLong(2 * paceNanos), () -> {
            if (isLoaded() && node.isOpen()) {
                if (pending.getOrDefault(node, 0) < PENDING_MAX) {
                    pick(workloads).act(node);
                }
                if (fillsLog && oneIn(4) && missesAFollower(node)) {
                    proposeFiller(node);
                }
                actLater(node);
            }
        });
    }

    private boolean missesAFollower(SimNode node) {
        return node.server().isLeading()
                && openNodes().stream().anyMatch(other -> !other.equals(node) && !node.isReachable(other.id()));
    }

    /** Fills log segments, so that they are compacted and a peer that is behind needs a snapshot. */
    private void proposeFiller(SimNode node) {
        for (int i = 0; i < FILLER_RECORDS; i++) {
            node.propose(
                    request(random, PAYLOAD_BYTES), MountHost.Lane.DIRECT, Duration.ofNanos(leaseNanos), (_, _) -> {});
        }
    }

    /** No part of the state machine has the code -1, so the recipes reject this record as malformed. */
    @Override
    public byte[] request(RandomGenerator source, int bytesMax) {
        byte[] filler = new byte[PAYLOAD_BYTES];
        Arrays.fill(filler, (byte) -1);
        return filler;
    }

    /** Returns the result that a record must have. The first time, applies it to the reference and checks that. */
    Object resultOf(byte[] record, Transaction transaction) {
        if (transaction.zxid().value() > applied()) {
            LogEntry entry = clients.afterRecord(reference.apply(record, transaction));
            sessions.afterRecord(entry);
            renewals.afterRecord(entry);
            workloads.forEach(workload -> workload.afterRecord(entry));
        }
        return reference.resultAt(transaction.zxid().value());
    }

    /** Makes the mount start at version 1, so that nodes restore snapshots of older formats before each upgrade. */
    void upgradeDuringTheFaults() {
        upgrades = true;
    }

    /** Makes the nodes reject all ordinary writes during the faults, and some priority commands. */
    void saturateDuringTheFaults() {
        saturated = true;
    }

    /** Makes the state machines slow for most of the time of the faults, each by a changing amount. */
    void addBacklogs() {
        backlogs = true;
    }

    void onThreat(int peer) {
        SimNode node = nodes.get(peer);
        if (backlogs && node != null) {
            Backlogs.onThreat(this, node);
        }
    }

    /** Makes most processes use the recipes through a client, and the others through their node. */
    void addClients() {
        hasClients = true;
    }

    boolean hasClients() {
        return hasClients;
    }

    boolean rejects(MountHost.Lane lane) {
        boolean ordinary = lane == MountHost.Lane.DIRECT || lane == MountHost.Lane.DIRECT_WAITING;
        return saturated
                && isLoaded()
                && lane != MountHost.Lane.CONTROL
                && lane != MountHost.Lane.URGENT
                && (ordinary || oneIn(10));
    }

    int activeVersion() {
        int newest = Records.VERSION;
        return upgrades ? (int) Math.min(newest, 1 + newest * now() / (leases * leaseNanos)) : newest;
    }

    @Override
    public boolean needsMoreTime() {
        return now() < leases * leaseNanos;
    }

    @Override
    public void onHealed() {
        rest = new RestCheck(this, control, sessions, workloads);
        rest.start();
    }

    @Override
    public boolean isSettled() {
        return rest.isDone();
    }

    @Override
    public void end() {
        workloads.forEach(RecipeWorkload::checkHistory);
        long expected = SimNode.contentsHash(reference.node);
        for (SimNode node : openNodes()) {
            check(
                    SimNode.contentsHash(node.server()) == expected,
                    "SameState",
                    "%s differs from a replay of the log",
                    node);
        }
    }

    // ---- For the workloads

    RecipeHost.Settings settings(PeerId peer) {
        PeerSettings.Timings timings = control.timings();
        return new RecipeHost.Settings(
                peer,
                random.nextLong(),
                Duration.ofNanos(leaseNanos),
                fastRelease,
                new Timeouts(timings.heartbeat(), timings.followerTimeout(), timings.leaderTimeout()),
                timings.followerTimeout().multipliedBy(random.nextInt(1, 8)),
                () -> PAYLOAD_BYTES);
    }

    Reference reference() {
        return reference;
    }

    /** Returns the highest zxid that any process has applied. */
    long applied() {
        return reference.state().zxid();
    }

    long now() {
        return control.now();
    }

    /** Kills a process after the current task, unless the faults have ended. */
    void kill(SimNode node) {
        control.after(0, () -> {
            if (isLoaded() && node.isOpen()) {
                control.restart(node.id(), false);
            }
        });
    }

    int peers() {
        return control.peers();
    }

    long leaseNanos() {
        return leaseNanos;
    }

    /** Whether new operations are still being started. */
    boolean isLoaded() {
        return rest == null;
    }

    List<SimNode> openNodes() {
        return nodes.values().stream().filter(SimNode::isOpen).toList();
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a positive time in nanoseconds. Short ones are more likely. */
    long upToLeases(double leases) {
        return 1 + (long) (Math.pow(random.nextDouble(), 3) * leases * leaseNanos);
    }

    Duration anyWait() {
        return oneIn(4) ? Duration.ZERO : Duration.ofNanos(upToLeases(3));
    }

    /** Like {@link #observe}, and the future must complete before the run counts as at rest. */
    <T> void expect(SimNode node, CompletableFuture<T> future, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
        pending.merge(node, 1, Integer::sum);
        observe(
                future,
                value -> {
                    pending.merge(node, -1, Integer::sum);
                    onSuccess.accept(value);
                },
                failure -> {
                    pending.merge(node, -1, Integer::sum);
                    onFailure.accept(failure);
                });
    }

    <T> void expect(SimNode node, CompletableFuture<T> future, Consumer<T> onSuccess) {
        expect(node, future, onSuccess, _ -> {});
    }

    /** Reacts to a future's outcome, and checks that a failure is one that faults can explain. */
    <T> void observe(CompletableFuture<T> future, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
        var _ = future.whenComplete((value, thrown) -> guarded(() -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (failure == null) {
                onSuccess.accept(value);
            } else {
                check(
                        failure instanceof CancellationException
                                || (failure instanceof ZabException && !(failure instanceof NameConflictException)),
                        "DocumentedFailures",
                        "an operation failed with %s",
                        failure);
                onFailure.accept(failure);
            }
        }));
    }

    int pendingAt(SimNode node) {
        return pending.getOrDefault(node, 0);
    }

    // ---- Checks

    /** Runs a callback whose caller would swallow its exception. {@link #rethrow} reports it after the current task. */
    void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (Violation e) {
            violation = violation == null ? e : violation;
        } catch (RuntimeException e) {
            guarded(() -> {
                throw (Violation) new Violation("NeverThrows", "core", "a callback threw " + e).initCause(e);
            });
        }
    }

    void rethrow() {
        if (violation != null) {
            throw violation;
        }
    }

    void check(boolean holds, String invariant, String format, Object... values) {
        if (!holds) {
            throw new Violation(invariant, "core", String.format(Locale.ROOT, format, values));
        }
    }

    /** Whether the clock rates have stayed within the recipes' assumption, so that real-time guarantees apply. */
    boolean clocksAreSound() {
        return !control.hadClockFault();
    }

    /** Checks that a timer fires no earlier than the fastest clock of the run can have measured its delay. */
    void checkTimer(String timer, long startedAt, long delayNanos) {
        if (clocksAreSound()) {
            count(Activity.CHECKED_TIMERS);
            long elapsed = now() - startedAt;
            check(
                    elapsed + elapsed * control.clockDriftPermille() / 1000 >= delayNanos,
                    "NoEarlyTimer",
                    "%s fired after %d us instead of %d us",
                    timer,
                    elapsed / 1000,
                    delayNanos / 1000);
        }
    }

    void note(int peer, String verb, String detail) {
        control.note(peer, verb, detail);
    }

    void count(Activity activity) {
        counts.merge(activity, 1L, Long::sum);
    }

    Map<Activity, Long> counts() {
        return counts;
    }
}
