package io.zab.server.threads;

import io.zab.ZabNode;
import io.zab.embedded.internal.ManagedNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Feature;
import io.zab.server.threads.Operation.Kind;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A threaded run whose nodes have mounts, observers, clients and changing voters. It mixes the manual's procedures with the
 * faults. As in the Kubernetes manifests, only readiness gates a procedure, and a supervisor restarts stopped nodes.
 */
final class OperatedRun extends ThreadedRun {
    final Deployment deployment;
    final Workload workload = new Workload(order);
    final Services services = new Services(workload);

    private final Map<Integer, Workload.Client> clients = new HashMap<>();
    private final Map<Integer, Transport> transports = new HashMap<>();
    private final Rollouts rollouts = new Rollouts(this);
    private final Repairs repairs = new Repairs(this);
    private final Resizes resizes = new Resizes(this);
    private final Restores restores;
    private String lastAttempt = "";

    OperatedRun(long seed, Duration waitMax, Path folder) {
        super(seed, waitMax);
        deployment = new Deployment(cluster, hasDatabases(seed), random.split());
        restores = new Restores(this, resizes, folder.resolve(cluster));
    }

    static boolean hasDatabases(long seed) {
        return seed % 2 == 0;
    }

    @Override
    void begin() {
        deployment.voters.forEach(this::restart);
        deployment.voters.forEach(id -> awaitReady("ClusterStarts", id));
        deployment.joinOnly = true;
        retry("ClusterStarts", deadline -> workload.deposit(clients.get(1), deadline));
        for (String item : Workload.ITEMS) {
            retry(
                    "ClusterStarts",
                    _ -> clients.get(1).recipes().workGroup("work").put(item, 1));
        }
        Stream.of(Deployment.OBSERVER, Deployment.STATELESS)
                .filter(_ -> random.nextBoolean())
                .forEach(this::restart);
        if (deployment.release.previousZab()) {
            rollouts.upgradeZabAndHold(random.split());
        }
        deployService(0);
        deployService(1);
    }

    private void deployService(int choice) {
        if (isActive(Feature.CLIENTS)) {
            services.deploy(choice);
        }
    }

    boolean isActive(Feature feature) {
        return !rollouts.holdsZab()
                || feature.version() < recipes(deployment.voters.get(0)).mount().version();
    }

    /** Finishes a held upgrade of zab if the cluster has no budget before that. */
    private void needBudget(int id) {
        if (!isActive(Feature.BUDGET)) {
            serve();
            Backlogs.expectHeldBudget(this, id);
            rollouts.finishUpgrade();
        }
    }

    @Override
    Incarnation start(int id, int number, SplittableRandom choices) {
        SimDisk disk = deployment.disks.computeIfAbsent(id, _ -> new SimDisk("disk" + id, choices.split()));
        return new Incarnation(number, disk, order, choices, process -> {
            var account = deployment.releaseOf(id).newAccount();
            Transport transport = network.transport();
            ManagedNode started = deployment.start(id, process, transport, account, choices);
            transports.put(id, transport);
            clients.put(id, workload.join(id, started.coordination(), account));
            services.openPort(id, started);
            return started.node();
        });
    }

    @Override
    void perform(Operation operation, SplittableRandom choices) {
        int voter = operation.target(deployment.voters);
        int any = operation.target(incarnations.keySet());
        int withDisk = any == Deployment.STATELESS ? voter : any;
        int observer = operation.target(List.of(Deployment.OBSERVER, Deployment.STATELESS));
        switch (operation.kind()) {
            case ROLL_OUT -> rollouts.upgrade(choices);
            case UNDO_CANARY -> rollouts.undoCanary(voter, choices);
            case UNDO_PAYLOAD -> rollouts.undoPayload(choices);
            case UNDO_MOUNT -> rollouts.undoMount(choices);
            case WRONG_ROLLOUT -> repairs.rollOutWrongRelease(any, choices);
            case WRONG_VOTER -> repairs.outvote(voter, choices);
            case WRONG_OBSERVER -> repairs.outvoteAndRepair(observer, choices);
            case HUNG_OBSERVER -> hangObserver(observer, correctVoterOtherThan(voter), choices);
            case DATABASE_THROWS, DATABASE_HANGS -> {
                repairs.repairWrongNode();
                DatabaseFaults.inject(this, voter, operation, choices);
            }
            case COMPARE -> repairs.compare(any);
            case REPAIR -> repairs.repair(any, choices.nextBoolean());
            case RESIZE -> resizes.resize(voter, choices);
            case STALE_LIST -> {
                repairs.repairWrongNode(); // A node that is out of service cannot become a voter again.
                resizes.startWithStaleList(voter, choices);
            }
            case REPLACE_DISK -> replaceDisk(withDisk);
            case OBSERVER -> replaceObserver(observer, choices);
            case CLIENT -> deployService(operation.node());
            case OUTAGE -> outage(voter, choices);
            case BACK_UP -> restores.backUp(repairs.isWrong(withDisk) ? correctVoterOtherThan(withDisk) : withDisk);
            case RESTORE, SALVAGE -> {
                repairs.repairWrongNode();
                restores.restore(voter, operation.kind() == Kind.SALVAGE, choices);
            }
            case FILL -> {
                needBudget(correctVoterOtherThan(voter));
                Backlogs.fill(this, correctVoterOtherThan(voter), choices);
            }
            case SMALL_CANARY, SMALL_HEAPS -> {
                repairs.repairWrongNode();
                needBudget(voter);
                new SmallHeaps(this).deployAndUndo(voter, operation.kind() == Kind.SMALL_HEAPS, choices);
            }
            case DRAIN -> Backlogs.drain(this, correctVoterOtherThan(voter));
            case MISTAKES -> Mistakes.make(this, any, restores.newPath());
            case DISK_LOW -> inject(operation.kind(), withDisk, choices);
            default -> inject(operation.kind(), any, choices);
        }
    }

    private void replaceDisk(int id) {
        serve();
        kill(id);
        deployment.disks.remove(id);
        repairs.onDiskReplaced(id);
        restart(id);
        serve();
    }

    void replaceObserver(int id, SplittableRandom choices) {
        if (incarnations.containsKey(id)) {
            kill(id);
            load(choices);
        }
        restart(id);
    }

    /** A voter takes a snapshot while a comparison finds an observer's snapshot hanging. */
    private void hangObserver(int id, int voter, SplittableRandom choices) {
        replaceObserver(id, choices);
        serve();
        CompletableFuture<Void> released = new CompletableFuture<>();
        incarnations.get(id).ledger.whileWriting(released::join);
        try {
            writeSnapshots(voter, choices);
            var comparison = node(voter).admin().compareReplicas(Duration.ofHours(1));
            load(choices);
            retry("VotersTakeSnapshots", deadline -> node(voter).admin().takeSnapshot(deadline));
            supervise("ComparisonEnds", comparison::isDone);
        } finally {
            released.complete(null);
        }
    }

    /** A voter misses more than two snapshots, and returns just as another one goes down. */
    private void outage(int id, SplittableRandom choices) {
        serve();
        kill(id);
        int other = correctVoterOtherThan(id);
        writeSnapshots(other, choices);
        kill(other);
        restart(id);
        loadUntil(Duration.ofSeconds(5), () -> isReady(id), choices);
        load(choices);
        restart(other);
    }

    /** Writes enough for three snapshots. */
    void writeSnapshots(int id, SplittableRandom choices) {
        int goal = order.seen() + 3 * deployment.snapshotTransactions;
        supervise("QuorumServes", () -> {
            Incarnation writer = incarnations.get(id);
            if (writer.hasAnsweredAll()) {
                for (int i = 0; i < 16; i++) {
                    writer.propose(2048 << choices.nextInt(2), deadline(5), _ -> {});
                }
            }
            return order.seen() >= goal;
        });
    }

    @Override
    void burst(SplittableRandom choices) {
        super.burst(choices);
        services.clients().forEach(workload::submit);
        for (int id : incarnations.keySet()) {
            workload.submit(clients.get(id));
            workload.track(workload.read(clients.get(id), Workload.DEADLINE));
        }
    }

    /** Gives the cluster time for something that need not happen. */
    void loadUntil(Duration limit, BooleanSupplier happened, SplittableRandom choices) {
        long until = System.nanoTime() + limit.toNanos();
        load(choices);
        supervise("TimePasses", () -> happened.getAsBoolean() || System.nanoTime() - until > 0);
    }

    @Override
    void serve(int id) {
        if (repairs.isWrong(id)) {
            supervise("AllServeAgain", () -> node(id).status().voter());
        } else {
            super.serve(id);
            retry("AllServeAgain", deadline -> workload.read(clients.get(id), deadline));
            awaitReady("AllServeAgain", id);
        }
    }

    @Override
    void finish() {
        repairs.repairWrongNode();
        serve();
        if (rollouts.holdsZab()) {
            rollouts.finishUpgrade();
        }
        long jobRuns = workload.jobRuns();
        int voter = deployment.voters.get(0);
        supervise("EveryFutureEnds", workload::hasAnsweredAll);
        supervise("JobsResume", () -> workload.jobRuns() > jobRuns);
        supervise("EveryMessageIsHandled", workload::hasHandledAll);
        supervise("EveryItemHasAnOwner", workload::ownsAllItems);
        retry("LocksResume", deadline -> workload.lock(clients.get(voter), deadline), granted -> granted);
        for (Workload.Client client : services.clients()) {
            retry("ClientsResume", deadline -> workload.lock(client, deadline), granted -> granted);
        }
        repairs.compare(voter);
    }

    @Override
    void cleanUp() {
        services.close();
        super.cleanUp();
    }

    /** Also closes the transport, because a node's threads can outlive {@code close()} on a stalled machine. */
    @Override
    void stop(int id) {
        services.closePort(id);
        super.stop(id);
        transports.get(id).close();
    }

    /** Ends a process without a leadership transfer or the release of its holds. */
    private void kill(int id) {
        transports.get(id).close();
        incarnations.get(id).disk.end(SimDisk::processCrash);
        stop(id);
    }

    void deploy(int id, Release release) {
        deployment.releases.put(id, release);
        restart(id);
    }

    Coordination recipes(int id) {
        return clients.get(id).recipes();
    }

    ZabNode node(int id) {
        return incarnations.get(id).node;
    }

    int activeVersion(int id) {
        return clients.get(id).account().activeVersion();
    }

    int correctVoterOtherThan(int id) {
        return deployment.voters.stream()
                .filter(other -> other != id && !repairs.isWrong(other))
                .findFirst()
                .orElseThrow();
    }

    boolean isReady(int id) {
        return node(id).health().ready().ok();
    }

    /** As the manual says, this does not wait for a node that is out of service. */
    void awaitReady(String invariant, int id) {
        supervise(invariant, () -> repairs.isWrong(id) || isReady(id));
    }

    @Override
    void supervise(String invariant, BooleanSupplier reached) {
        super.supervise(invariant, () -> {
            repairs.checkLastComparisons();
            return reached.getAsBoolean();
        });
    }

    <T> void retry(String invariant, Function<Duration, CompletableFuture<T>> request) {
        retry(invariant, request, _ -> true);
    }

    /** Repeats a request until its result is accepted, because a pending fault or a stall may fail any attempt. */
    <T> void retry(String invariant, Function<Duration, CompletableFuture<T>> request, Predicate<T> accepted) {
        var attempt = new AtomicReference<>(request.apply(Duration.ofSeconds(10)));
        supervise(invariant, () -> {
            if (!attempt.get().isDone()) {
                return false;
            }
            try {
                T result = attempt.get().join();
                if (accepted.test(result)) {
                    return true;
                }
                lastAttempt = "\n  last attempt: " + result;
            } catch (CompletionException e) {
                lastAttempt = "\n  last attempt: " + e.getCause();
                // A failed repair does not stop its node, so no restart ends this fault. An operator would end it.
                if (lastAttempt.contains("too many open files")) {
                    incarnations.values().forEach(each -> each.disk.change(disk -> disk.mayOpen(true)));
                }
            }
            attempt.set(request.apply(deadline(10)));
            return false;
        });
        lastAttempt = "";
    }

    @Override
    String describeNodes() {
        return super.describeNodes() + services + lastAttempt;
    }
}
