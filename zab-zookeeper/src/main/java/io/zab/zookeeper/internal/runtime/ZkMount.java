package io.zab.zookeeper.internal.runtime;

import io.zab.Codec;
import io.zab.FailoverStep;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.zookeeper.ZkConnection;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.connection.Frontend;
import io.zab.zookeeper.internal.connection.ServerSettings;
import io.zab.zookeeper.internal.migration.Importer;
import io.zab.zookeeper.internal.migration.TreeFile;
import io.zab.zookeeper.internal.monitor.FourLetterWords;
import io.zab.zookeeper.internal.monitor.Reports;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.state.ZkStateMachine;
import io.zab.zookeeper.internal.tree.TreeIndex;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.JuteWriter;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The mount of a {@link ZkServer}. It starts and stops the server with the node, and feeds it the applied records. */
public final class ZkMount implements MountListener, SizedState, TypedStateMachine<ByteBuffer, ErrorCode> {
    private static final int MOUNT_ID = 257;
    private static final Duration SUSPENSION_POLL = Duration.ofMillis(100);

    /** Passes records through undecoded, so that the state machine can ignore a malformed one instead of stopping. */
    private static final Codec<ByteBuffer> RAW = new Codec<>() {
        @Override
        public void write(ByteBuffer value, DataOutput out) throws IOException {
            out.write(new JuteWriter().writeRaw(value).finish());
        }

        @Override
        public ByteBuffer read(DataInput in) throws IOException {
            throw new IOException("a raw record has no length of its own");
        }

        @Override
        public ByteBuffer decodePayload(ByteBuffer payload) {
            return payload;
        }
    };

    private final BiFunction<Integer, Timeouts, ServerSettings> settingsFor;
    private final ClientPorts listeners;
    private final int requestBytesMax;
    private final boolean failOverWithinSessions;
    private final Map<String, Object> reportedSettings;
    private final @Nullable TreeFile toImport;
    private final ZkStateMachine machine = new ZkStateMachine();
    private final OpenSnapshots snapshots = new OpenSnapshots();
    private volatile @Nullable MountHost host;
    private volatile @Nullable ServerLoop loop;
    private volatile @Nullable Ports ports;
    private volatile @Nullable Reports reports;
    private volatile @Nullable Importer importer;
    private volatile @Nullable AuditLog audit;
    private volatile @Nullable InetSocketAddress plainAddress;
    private volatile @Nullable InetSocketAddress secureAddress;

    /** Creates a driver. {@code settingsFor} receives the node's id and timeouts. */
    public ZkMount(
            BiFunction<Integer, Timeouts, ServerSettings> settingsFor,
            ClientPorts listeners,
            int requestBytesMax,
            boolean failOverWithinSessions,
            Map<String, Object> reportedSettings,
            @Nullable TreeFile toImport) {
        this.settingsFor = settingsFor;
        this.listeners = listeners;
        this.failOverWithinSessions = failOverWithinSessions;
        this.requestBytesMax = requestBytesMax;
        this.reportedSettings = reportedSettings;
        this.toImport = toImport;
    }

    /** Creates the mount. To be called once. */
    public Mount<?, ?, ?> mount() {
        return Mount.withListener(MOUNT_ID, "zookeeper", State.VERSION, RAW, this, this);
    }

    // ---- State machine. A salvage runs it without a node.

    @Override
    public ErrorCode apply(ByteBuffer record, Transaction transaction) {
        State before = machine.state();
        AppliedCommand applied = machine.apply(record, transaction);
        AuditLog log = audit;
        if (log != null) {
            log.onApplied(before.sessions(), applied);
        }
        ServerLoop running = loop;
        if (running != null) {
            running.inbox().addApplied(applied, record.remaining());
        }
        snapshots.onApplied(before.tree(), applied.changes());
        return applied.reply().error();
    }

    @Override
    public Snapshot snapshot() {
        return snapshots.of(machine.state());
    }

    @Override
    public long stateBytes() {
        return machine.state().tree().index().bytes();
    }

    /** The log decides the snapshot's format, so all releases write the same bytes. Raise the version if that changes. */
    @Override
    public StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot());
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        ServerLoop running = loop;
        if (running != null && machine.state().zxid() != 0) {
            snapshots.beforeRestore(machine.state().tree());
            running.inbox().addReset(machine.dropNodes());
            // The answer shows that the server's thread has let go of the old tree too.
            running.ask(Frontend::state);
        }
        machine.restore(in);
        if (running != null) {
            running.inbox().addReset(machine.state());
        }
    }

    // ---- Events of the node

    @Override
    public void onStart(MountHost started) {
        NodeStatus status = started.node().status();
        ServerSettings settings = settingsFor.apply(status.id().value(), started.timeouts());
        String name = "zab-" + status.cluster() + "-" + status.id() + "-zookeeper";
        Importer importing =
                toImport == null ? null : new Importer(toImport, started, machine::state, name + "-import");
        host = started;
        snapshots.fit(Runtime.getRuntime().maxMemory(), settings.treeBytesMax());
        Reports source =
                new Reports(started, settings, reportedSettings, secure -> secure ? secureAddress() : plainAddress());
        reports = source;
        FourLetterWords words = new FourLetterWords(
                source, settings.words(), () -> Objects.requireNonNull(loop).frontend());
        ServerLoop running = new ServerLoop(started, settings, name, words);
        loop = running;
        if (failOverWithinSessions) {
            running.failOverWithinSessions();
        }
        post(frontend -> frontend.setRequestBytesMax(requestBytesMax));
        if (settings.credentials().policy().audits()) {
            audit = new AuditLog(running.frontend().ownerId());
        }
        if (importing != null) {
            importer = importing;
            post(frontend -> frontend.setAdmitting(false));
            importing.start(() -> post(frontend -> frontend.setAdmitting(true)));
        }
        Ports bound = new Ports(running, name, listeners.connectionsMax());
        ports = bound;
        if (listeners.plain() != null) {
            plainAddress = bound.bind(listeners.plain(), listeners.plainTls(), true);
        }
        if (listeners.secure() != null) {
            secureAddress = bound.bind(listeners.secure().address(), listeners.secure(), false);
        }
    }

    @Override
    public int automaticVersionMax() {
        return 1;
    }

    @Override
    public boolean hasSessions() {
        return machine.state().sessions().byId().size() > 0;
    }

    @Override
    public void onLeading(long epoch) {
        Optional.ofNullable(reports).ifPresent(Reports::onLeading);
        MountHost started = host;
        // No observer depends on a mount that has never been active, so the request need not wait for them.
        if (started != null && started.activeVersion() == 0) {
            started.requestVersion();
        }
        Optional.ofNullable(audit).ifPresent(log -> log.onLeading(epoch));
        post(frontend -> frontend.leader().onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        post(frontend -> frontend.leader().onNotLeading());
    }

    @Override
    public void onFailoverStep(FailoverStep step) {
        PeerId peer = step.peer();
        if (step.kind() == FailoverStep.Kind.SYNCHRONISING && peer != null) {
            post(frontend -> frontend.leader().onFollowerSync(peer.value()));
        } else {
            // This wakes an idle server, which must time how long it has no leader.
            post(Frontend::advance);
        }
    }

    private void post(Consumer<Frontend> event) {
        ServerLoop running = loop;
        if (running != null) {
            running.inbox().addTask(() -> event.accept(running.frontend()));
        }
    }

    @Override
    public void onFatalError(Throwable cause) {
        stop();
    }

    /** The sessions stay open, so that their clients can move to another node. */
    @Override
    public void onClosing() {
        stop();
    }

    private void stop() {
        Optional.ofNullable(importer).ifPresent(Importer::stop);
        Optional.ofNullable(loop).ifPresent(ServerLoop::stop);
    }

    @Override
    public void onClosed() {
        stop();
        Optional.ofNullable(loop).ifPresent(ServerLoop::awaitStopped);
        Optional.ofNullable(ports).ifPresent(Ports::close);
        Optional.ofNullable(audit).ifPresent(AuditLog::onClosed);
    }

    // ---- Queries

    @Override
    public Optional<String> outOfServiceReason() {
        return Optional.ofNullable(importer).flatMap(Importer::failure);
    }

    public State state() {
        return machine.state();
    }

    public Optional<InetSocketAddress> plainAddress() {
        return Optional.ofNullable(plainAddress);
    }

    public Optional<InetSocketAddress> secureAddress() {
        return Optional.ofNullable(secureAddress);
    }

    public Optional<Instant> certificateExpiry() {
        return Optional.ofNullable(ports).flatMap(Ports::certificateExpiry);
    }

    public void awaitReady(Duration timeout) throws TimeoutException, InterruptedException {
        MountHost started = host;
        if (started == null) {
            throw new IllegalStateException(
                    "No node has been started with this ZkServer. Pass mount() to ZabNodeBuilder.mount, then call start()");
        }
        long began = System.nanoTime();
        awaitReadyOrSuspended(started, timeout);
        // The pending version of another mount must not delay a tree that serves.
        if (started.activeVersion() == 0) {
            Duration left = timeout.minusNanos(System.nanoTime() - began);
            started.node().awaitMountsActive(left.isNegative() ? Duration.ZERO : left);
        }
        Importer importing = importer;
        if (importing != null) {
            importing.await(timeout.minusNanos(System.nanoTime() - began));
        }
    }

    /** The comparison at a start may suspend the node. The start must then finish, because only a running node can be repaired. */
    private static void awaitReadyOrSuspended(MountHost started, Duration timeout)
            throws TimeoutException, InterruptedException {
        long began = System.nanoTime();
        while (!started.isSuspended()) {
            Duration left = timeout.minusNanos(System.nanoTime() - began);
            boolean last = left.compareTo(SUSPENSION_POLL) <= 0;
            try {
                started.node().awaitReady(last ? left : SUSPENSION_POLL);
                return;
            } catch (TimeoutException _) {
                String reason = started.node().status().notReadyReason();
                if (last && reason != null) {
                    throw new TimeoutException("The node is not ready after " + timeout.toMillis() + " ms: " + reason);
                }
            }
        }
    }

    public ZkStatus status() {
        ZkStatus status = ask(Frontend::status);
        if (status != null) {
            return status;
        }
        State state = machine.state();
        TreeIndex index = state.tree().index();
        return new ZkStatus(
                false,
                state.zxid(),
                state.tree().size(),
                index.ephemeralCount(),
                index.bytes(),
                state.sessions().byId().size(),
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ZERO);
    }

    public List<ZkConnection> connections() {
        return Objects.requireNonNullElse(ask(Frontend::describeConnections), List.of());
    }

    public Map<String, Object> report(String command) {
        return Objects.requireNonNullElse(
                ask(frontend -> Objects.requireNonNull(reports).run(command, frontend)),
                Map.of("command", command, "error", Reports.NOT_SERVING));
    }

    private <T> @Nullable T ask(Function<Frontend, T> query) {
        ServerLoop running = loop;
        return running == null ? null : running.ask(query);
    }
}
