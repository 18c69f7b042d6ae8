package io.zab.runtime;

import io.zab.DataDirectoryException;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.StartException;
import io.zab.VoterMismatchException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.ConfigurationEntry;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import io.zab.message.PeerEntry;
import io.zab.message.Recovered;
import io.zab.protocol.Applier;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.PayloadLimit;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.SettingsCheck;
import io.zab.runtime.admission.LoadShedder;
import io.zab.runtime.admission.MountGate;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.admission.RequestAdmission;
import io.zab.runtime.apply.ApplyProgress;
import io.zab.runtime.apply.ApplyThread;
import io.zab.runtime.apply.Completions;
import io.zab.runtime.apply.ReadRunner;
import io.zab.runtime.apply.SnapshotPolicy;
import io.zab.runtime.apply.StallChecks;
import io.zab.runtime.apply.StateMachineRunner;
import io.zab.runtime.apply.ViewDriver;
import io.zab.runtime.backup.OnlineBackups;
import io.zab.runtime.compare.CheckContext;
import io.zab.runtime.compare.CheckRequests;
import io.zab.runtime.compare.ReplicaChecks;
import io.zab.runtime.compare.StateRepair;
import io.zab.runtime.compare.StateTransfer;
import io.zab.runtime.log.DiskSpace;
import io.zab.runtime.log.LogThread;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.log.StoreUsers;
import io.zab.runtime.mount.LayoutFiles;
import io.zab.runtime.mount.MountEvents;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.mount.UsedInstances;
import io.zab.runtime.ondisk.NodeDatabase;
import io.zab.runtime.request.CallbackThread;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.InflightProposals;
import io.zab.runtime.request.OpenReads;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RoundRunner;
import io.zab.runtime.support.RuntimeMark;
import io.zab.runtime.support.StopSignal;
import io.zab.storage.Disk;
import io.zab.storage.Store;
import io.zab.storage.disk.ScratchDisk;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Assembles a node: opens the store and the transport, and starts the threads. A failure undoes the earlier steps. */
public final class NodeStarter {
    /** With 128 observers, one id in 256 is taken. */
    private static final int ID_ATTEMPTS_MAX = 8;

    private final NodeConfig config;
    private final Store store;
    private final Recovered recovered;
    private final BootId boot = new BootId(UUID.randomUUID());

    private final NodeLog log;
    private final Permits permits;
    private final StatusBoard board;
    private final Mailbox<Input> mailbox = new Mailbox<>();
    private final StopSignal stop;
    private final RoundRunner rounds;
    private final InflightProposals inflight;
    private final ControlDriver driver;
    private final MountEvents mountEvents;
    private final ClusterIdWatch clusterIdWatch;
    private final PayloadLimitWatch payloadLimit;
    private final StateTransfer transfer;
    private final OpenReads reads = new OpenReads();
    private @Nullable NodeDatabase database;

    private NodeStarter(NodeConfig given, Store store, UnaryOperator<String> settingNames) {
        int storedLimit = PayloadLimit.sealedIn(store.recovered().configurations());
        this.config = given.sizedFor(storedLimit);
        this.store = store;
        this.recovered = store.recovered();
        this.log = new NodeLog(config.cluster(), config.self(), settingNames);
        this.permits = new Permits(
                config.outstandingRequestsMax(),
                config.outstandingBytesMax(),
                config.timeouts().followerTimeout(),
                System::nanoTime);
        this.payloadLimit = new PayloadLimitWatch(config, storedLimit, permits, log);
        this.board = new StatusBoard(
                config.cluster(),
                config.self(),
                permits,
                recovered.quarantineFolder(),
                beforeStart(recovered),
                settingNames);
        this.stop = new StopSignal(mailbox, board.nodeLabel(), log);
        this.rounds = new RoundRunner(mailbox, stop, log.watchdog());
        this.driver = new ControlDriver(config, recovered, mailbox, permits, board, stop, log);
        int controlPermits = MountHost.CONTROL_PERMITS + driver.reservedPermits();
        this.inflight = new InflightProposals(config.outstandingRequestsMax() + controlPermits);
        this.mountEvents = new MountEvents(config.mounts(), stop, log);
        this.clusterIdWatch = new ClusterIdWatch(
                log, config.identity().clusterId() == null && !board.peer().bootstrapped());
        this.transfer = new StateTransfer(driver.control()::sendTransfer);
    }

    /**
     * Starts a node. If it throws, nothing is left running.
     *
     * @throws DataDirectoryException if the data directory cannot be used
     * @throws StartException if the settings differ from those the cluster was bootstrapped with, or the transport
     *     cannot be opened
     */
    public static ZabNode start(NodeConfig given, UnaryOperator<String> settingNames) {
        RuntimeMark.load();
        NodeConfig config = given.idIsRandom() ? Stores.withStoredId(given) : given;
        for (int attempt = 0; attempt < ID_ATTEMPTS_MAX; attempt++) {
            Store store = Stores.open(config);
            try {
                ZabNode node = new NodeStarter(config, store, settingNames).assemble();
                if (node != null) {
                    return node;
                }
            } catch (Throwable t) {
                closeQuietly(store, t);
                throw t;
            }
            config = Stores.withNewId(config, store);
        }
        throw new StartException("Cannot start an observer of cluster \"" + config.cluster() + "\": the voters refused "
                + ID_ATTEMPTS_MAX + " random ids as being in use. Check their logs, or set id(...)");
    }

    public static ZabNode start(NodeConfig config) {
        return start(config, UnaryOperator.identity());
    }

    /** Returns null, having applied nothing and started no mount, if the voters refuse a random id. */
    private @Nullable ZabNode assemble() {
        if (config.idIsRandom()
                && recovered.configurations().stream()
                        .anyMatch(entry -> entry.configuration().voters().containsKey(config.self()))) {
            throw Stores.notAnObservers(config);
        }
        String contradiction = SettingsCheck.contradiction(config.peerSettings(boot), recovered.configurations());
        if (contradiction != null) {
            String message =
                    "Cannot start peer " + config.self() + " of cluster \"" + config.cluster() + "\": " + contradiction;
            var voters = SettingsCheck.otherVoters(config.peerSettings(boot), recovered.configurations());
            throw voters == null ? new StartException(message) : new VoterMismatchException(message, voters);
        }
        if (config.level() == 1 && config.addresses().size() == 2) {
            log.warn(
                    "the cluster has two voters, so it tolerates no failure: it stops serving if either node is down."
                            + " Use three nodes to tolerate one failure",
                    null);
        }
        config.memory().report(log, Runtime.getRuntime().maxMemory());
        boolean mayLead = config.addresses().containsKey(config.self());
        if (mayLead && config.addresses().size() > 1 && !JvmWarmup.runOnce(config.peerSettings(boot))) {
            log.debug("the JVM warm-up did not complete; the first leadership of this process will be slower to start");
        }
        if (!(config.disk() instanceof ScratchDisk)) {
            config.mounts().forEach(new LayoutFiles((Disk) config.disk(), log)::check);
        }
        NodeDatabase opened = Databases.open(config, store, stop, log);
        database = opened;
        ZabNode node = null;
        try {
            node = connect();
            return node;
        } finally {
            if (node == null && opened != null) {
                opened.stop(new OpenViews(), false);
            }
        }
    }

    private @Nullable ZabNode connect() {
        ObserverIdCheck id = new ObserverIdCheck(config.idIsRandom(), stop);
        Endpoint endpoint = config.transport()
                .open(
                        hello(),
                        config.addresses(),
                        new LinkInputs(
                                rounds,
                                stop,
                                board.peerErrors(),
                                mountEvents,
                                driver,
                                id,
                                clusterIdWatch,
                                transfer,
                                payloadLimit,
                                log),
                        config.level());
        try {
            if (id.awaitRefusal()) {
                log.info("another node has this id, so this observer chooses another one");
                endpoint.close();
                return null;
            }
            return assemble(endpoint);
        } catch (Throwable t) {
            endpoint.close();
            throw t;
        }
    }

    private ZabNode assemble(Endpoint endpoint) {
        Executor given = config.callbackExecutor();
        CallbackThread own = given == null ? new CallbackThread() : null;
        Callbacks callbacks =
                new Callbacks(own != null ? own : Objects.requireNonNull(given), config.listener(), permits, log);
        RequestExceptions exceptions = new RequestExceptions(board, permits, payloadLimit::forProposals);

        StoreUsers users = new StoreUsers();
        DiskSpace space = new DiskSpace(store, config.diskReserveBytes(), board, mailbox, log);
        LogThread logThread = new LogThread(store, users, space, rounds, stop, log);
        logThread.afterStoreClosed(() -> ObserverIdCheck.replaceIfSuperseded(config, store, stop));
        FirstWrites firstWrites = new FirstWrites(mailbox);
        MountTable machines = new MountTable(config.mounts(), driver.unnamed(), driver::onActive);
        NodeDatabase onDisk = database;
        if (onDisk != null) {
            machines.useDatabase(onDisk);
        }
        StateMachineRunner runner = new StateMachineRunner(machines, store, users, log, firstWrites::applied);
        Applier applier = new Applier(config.self(), boot, recovered.snapshot());
        NodeStore files = new NodeStore(store, users, space);
        NodeScope scope = new NodeScope(mailbox, board, stop, log);
        ViewDriver snapshots = new ViewDriver(applier, runner, files, snapshotPolicy(space), scope);
        driver.unnamed().followMembership(applier::isVoter);
        OnlineBackups backups = new OnlineBackups(applier, runner, callbacks, stop, log, config.diskReserveBytes());

        CheckContext context = new CheckContext(
                config.self(),
                machines,
                snapshots,
                (Disk) config.disk(),
                files,
                mailbox,
                permits,
                payloadLimit::forProposals,
                board,
                stop,
                log);
        ReplicaChecks replicas = replicaChecks(context, applier);
        CheckRequests checks = new CheckRequests(context, replicas, callbacks);
        ApplyThread applyThread = new ApplyThread(
                applier,
                runner,
                new Completions(boot, inflight, callbacks, board),
                new ReadRunner(reads, callbacks, machines.database(), scope),
                snapshots,
                board,
                rounds,
                stop,
                driver,
                replicas);
        MountGate mounts = new MountGate(
                config.timeouts().followerTimeout(),
                config.mounts(),
                driver.control(),
                driver.layouts(),
                permits,
                applyThread.progress().costs(),
                driver::skipsMount,
                board,
                log);
        LoadShedder shedder =
                new LoadShedder(applyThread.progress()::backlog, applyThread.progress()::meanNanos, permits);
        VoterChanges changes = new VoterChanges(mailbox, board, callbacks, stop, driver.control());
        NodeEffects effects = new NodeEffects(
                endpoint,
                logThread,
                applyThread,
                inflight,
                reads,
                callbacks,
                board,
                exceptions,
                shedder,
                changes,
                stop,
                log);
        firstWrites.effects(effects);
        Peer peer = new Peer(
                config.peerSettings(boot),
                new DriverSettings(
                        /* groupsCommits= */ true,
                        applyThread::snapshotForEmptyPeer,
                        applyThread.progress()::meanNanos,
                        onDisk == null ? null : Databases.attach(onDisk, store, space, applyThread, logThread),
                        config.disk() instanceof ScratchDisk),
                onDisk == null ? recovered : recovered.withCommitted(onDisk.resumedAt()),
                effects,
                new SplittableRandom(new SecureRandom().nextLong()));
        payloadLimit.configure(peer);
        driver.attach(peer, endpoint, logThread);
        board.publish(peer.status().starting(), System.nanoTime());
        UpgradeRequests upgrades = new UpgradeRequests(driver.control(), mailbox, callbacks);
        Runnable closeOthers = () -> {
            upgrades.close();
            permits.close();
            snapshots.jobs.close();
            backups.close();
            applyThread.close();
            logThread.close();
        };
        ProtocolThread protocol = protocolThread(
                peer,
                mounts,
                effects,
                endpoint,
                callbacks,
                applyThread.progress(),
                snapshots.exportProgress(),
                checks,
                closeOthers);
        NodeThreads threads = new NodeThreads(
                protocol,
                logThread,
                applyThread,
                own,
                callbacks,
                snapshots.jobs,
                backups,
                machines.views(),
                checks,
                config.peerSettings(boot).timings().applyStall(),
                stop,
                log);
        RequestAdmission admission = new RequestAdmission(
                mailbox,
                permits,
                shedder,
                stop,
                exceptions,
                space,
                payloadLimit::forProposals,
                threads::isApplicationThread,
                config.waitForRoom(),
                config.rejectEarly());
        Node node = new Node(
                config,
                payloadLimit,
                mailbox,
                rounds,
                admission,
                permits,
                board,
                space,
                stop,
                exceptions,
                threads,
                store,
                driver,
                mounts,
                mountEvents,
                log.metrics(),
                new NodeAdmin(board, changes, upgrades, backups, checks, admission, config.addresses(), endpoint));
        List<MountTable.Machine> instances = machines.applicationMachines();
        try {
            startMounts(node);
            mountEvents.start();
            threads.start();
        } catch (Throwable t) {
            // For example, there is no memory for another thread.
            stop.close();
            closeOthers.run();
            if (own != null) {
                own.close();
            }
            // Wait for the threads that did start, because the store is closed next.
            threads.awaitEnd(System.nanoTime());
            mountEvents.start();
            mountEvents.publish(MountListener::onClosed);
            if (t instanceof StartException rejectedByMount) {
                throw rejectedByMount;
            }
            throw new StartException("Cannot start the threads of " + board.nodeLabel() + ": " + t, t);
        }
        UsedInstances.register(instances, machines, log);
        return node;
    }

    private SnapshotPolicy snapshotPolicy(DiskSpace space) {
        return config.snapshotIntervalIsExact()
                ? SnapshotPolicy.exactly(config.snapshotTransactions(), config.snapshotLogBytes())
                : new SnapshotPolicy(
                        config.snapshotTransactions(),
                        config.snapshotLogBytes(),
                        () -> space.latest().usableBytes() - space.resumeBytes(),
                        board::isReplaying);
    }

    private ReplicaChecks replicaChecks(CheckContext context, Applier applier) {
        return new ReplicaChecks(
                context,
                new StateRepair(context, transfer, applier),
                () -> {
                    PeerEntry own = applier.own();
                    return own != null && own.boot().equals(boot);
                },
                driver.control()::standingOf,
                config.snapshotTransactions(),
                config.snapshotLogBytes());
    }

    private ProtocolThread protocolThread(
            Peer peer,
            MountGate mounts,
            NodeEffects effects,
            Endpoint endpoint,
            Callbacks callbacks,
            ApplyProgress progress,
            ApplyProgress exportProgress,
            CheckRequests checks,
            Runnable closeOthers) {
        PeerSettings.Timings timings = config.peerSettings(boot).timings();
        Duration heartbeat = config.timeouts().heartbeat();
        StallChecks stalls = new StallChecks(
                progress, exportProgress, timings.applyStall(), timings.diskStall(), heartbeat, log::warnRateLimited);
        MembershipLog membership = new MembershipLog(config, endpoint, log);
        Consumer<PeerStatus> onStatus = next -> {
            driver.control().afterRound(next);
            checks.advance(next, System.nanoTime());
            membership.update(board.peer(), next);
            clusterIdWatch.update(peer, next, endpoint);
            payloadLimit.update(peer, next, System.nanoTime());
        };
        StatusPublisher status =
                new StatusPublisher(peer, effects, board, stalls, onStatus, callbacks, mountEvents, log);
        OpenRequests requests = new OpenRequests(inflight, reads, effects);
        ShutdownSequence shutdown = new ShutdownSequence(
                peer, mailbox, requests, effects, status, driver.active(), endpoint, closeOthers, stop, log);
        return new ProtocolThread(
                peer, driver.control(), rounds, requests, mounts, effects, status, shutdown, stop, heartbeat.toNanos());
    }

    private void startMounts(Node node) {
        for (MountSpec mount : config.mounts()) {
            MountHost host = new NodeMountHost(mount, node, config, driver, board, stop);
            mount.attach().accept(host);
            mount.listener().onStart(host);
        }
    }

    /** Evaluated for each handshake, because the cluster identity may become known while the node runs. */
    private Supplier<Hello> hello() {
        SortedSet<PeerId> voters = Collections.unmodifiableSortedSet(
                new TreeSet<>(config.addresses().keySet()));
        return () -> new Hello(
                config.cluster(),
                voters,
                config.self(),
                Opening.of(recovered, boot),
                expectedClusterId(),
                payloadLimit.forHello(),
                config.timeouts().heartbeat(),
                config.timeouts().followerTimeout());
    }

    private @Nullable FormationId expectedClusterId() {
        FormationId own = board.peer().clusterId();
        return own == null ? config.identity().settings().pinned() : own;
    }

    /** The status for handshakes until the peer exists. It is replaced before the application can see the node. */
    private static PeerStatus beforeStart(Recovered recovered) {
        List<ConfigurationEntry> configurations = recovered.configurations();
        ConfigurationEntry newest = configurations.isEmpty() ? null : configurations.get(configurations.size() - 1);
        Zxid last = recovered.range().last();
        Zxid applied =
                recovered.snapshot() == null ? Zxid.NONE : recovered.snapshot().zxid();
        return new PeerStatus(
                Role.LOOKING,
                null,
                0,
                false,
                recovered.promise().epoch(),
                last,
                last,
                applied,
                applied,
                false,
                true,
                configurations.stream().anyMatch(ConfigurationEntry::sealed),
                newest == null ? null : newest.configuration().formation(),
                0,
                0,
                List.of(),
                "it has just started",
                PeerMembers.UNKNOWN);
    }

    private static void closeQuietly(Store store, Throwable because) {
        try {
            store.close();
        } catch (Exception e) {
            because.addSuppressed(e);
        }
    }

    /** Forwards each epoch's first transaction from the apply thread to the effects, which are created later. */
    private static final class FirstWrites {
        private final Mailbox<Input> mailbox;
        private volatile @Nullable NodeEffects effects;

        FirstWrites(Mailbox<Input> mailbox) {
            this.mailbox = mailbox;
        }

        void effects(NodeEffects effects) {
            this.effects = effects;
        }

        void applied(Zxid zxid) {
            long nanos = System.nanoTime();
            mailbox.put(peer -> {
                NodeEffects target = effects;
                // Transactions of older epochs are only catch-up.
                if (target != null && peer.status().epoch() == zxid.epoch()) {
                    target.recordFirstWrite(zxid, nanos);
                }
            });
        }
    }
}
