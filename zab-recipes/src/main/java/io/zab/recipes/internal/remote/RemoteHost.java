package io.zab.recipes.internal.remote;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.Zxid;
import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.InstanceCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.LossCause;
import io.zab.recipes.internal.process.Platform;
import io.zab.recipes.internal.process.ProcessKind;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.UpgradeHeldException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Runs an {@link Engine} without a node, through a server. The public methods suit any thread. */
public final class RemoteHost implements RecipeHost {
    /** The capacity for the application's pending writes; see {@link Frames#weightOf}. */
    private static final int WEIGHT_MAX = 16_384;

    private static final int RECORD_BYTES_MAX = Link.FRAME_BYTES_MAX - ClientCommand.FORWARD_BYTES;

    /** As on a node, some rejections come later, so that a stage which retries at once cannot overflow its stack. */
    private static final int DEFERRED_REJECTION_EVERY = 32;

    private static final Frame.Inactive OLDER_SERVER =
            new Frame.Inactive(false, "this client's server runs an older release. Upgrade the servers");

    final Platform platform;
    final ClientSettings settings;
    final Mirror mirror = new Mirror(this);
    final Commands commands = new Commands(this);
    final Reads reads = new Reads(this);
    final Followed followed = new Followed(this);
    final TokenReader tokens;
    final Uplink uplink;

    private final RecipeProcess process;
    private final Engine engine;
    private final Semaphore capacity = new Semaphore(WEIGHT_MAX, true);
    private final AtomicInteger rejections = new AtomicInteger();
    private volatile int payloadBytesMax = RECORD_BYTES_MAX;

    /** A server welcomes no client before this version is active. It never falls. */
    private volatile int activeVersion = Feature.CLIENTS.version();

    private volatile boolean learningVersion = true;
    private volatile Frame.Inactive inactive = OLDER_SERVER;

    private int id;
    private long identity;
    private boolean closed;
    private InstanceCommand.@Nullable Describe described;

    public RemoteHost(Platform platform, Link.Dialer dialer, ClientSettings settings) {
        Checks.require(Frames.checkLease(Checks.nanos(settings.lease())));
        this.platform = platform;
        this.settings = settings;
        this.tokens = new TokenReader(this, settings.token().get());
        this.uplink = new Uplink(this, dialer);
        this.process = new RecipeProcess(this, mirror);
        this.engine = new Engine(process);
    }

    public Engine engine() {
        return engine;
    }

    RecipeProcess process() {
        return process;
    }

    /** Begins to connect. Requests wait for the connection, up to their deadlines. */
    public void start() {
        process().runLocked(() -> {
            useLabel(PeerId.of(PeerId.MAX));
            uplink.tick();
        });
    }

    private void useLabel(PeerId label) {
        process()
                .start(new Settings(
                        label,
                        settings.processId(),
                        settings.lease(),
                        false,
                        Timeouts.defaults(),
                        settings.proposeTimeout(),
                        () -> payloadBytesMax));
    }

    public ClientHealth health() {
        return process().callLocked(uplink::health);
    }

    public boolean hasPendingCommands() {
        return !process().callLocked(commands::isEmpty);
    }

    /** Closes the links, and fails what is pending. */
    public void close() {
        process().runLocked(() -> {
            process().close("the client is closed");
            closed = true;
            uplink.close();
            commands.close(process().closedException());
            reads.close(process().closedException());
        });
    }

    // ---- Under the monitor

    boolean isClosed() {
        return closed;
    }

    int id() {
        return id;
    }

    void setLimits(int payloadBytes, int commandWindowBytes) {
        payloadBytesMax = Math.min(payloadBytes, RECORD_BYTES_MAX);
        commands.setWindow(commandWindowBytes);
    }

    void onWelcome(Frame.Welcome welcome) {
        setLimits(welcome.payloadBytesMax(), welcome.commandWindowBytes());
        inactive = OLDER_SERVER; // Any other server sends its own cause.
    }

    void onInactive(Frame.Inactive current) {
        inactive = current;
    }

    void onActive(int version) {
        activeVersion = Math.max(activeVersion, version);
        commands.pump();
    }

    void onAttached(long asIdentity, Frame.Attached attached, List<View> views) {
        boolean sameClient = id == 0 || (id == attached.client() && identity == asIdentity);
        learningVersion = false;
        id = attached.client();
        identity = asIdentity;
        useLabel(Peers.label(id));
        reads.resume();
        List<Runnable> completions = commands.resume(attached, sameClient);
        boolean consistent = mirror.replace(attached.zxid(), views);
        if (!sameClient) {
            process().session().abandon("the token lost a namespace, or the client was away too long");
        } else if (!consistent) {
            process().session().abandon("its servers disagree about a grant");
        }
        process().afterRestore();
        completions.forEach(Runnable::run);
        if (mirror.ownSessions().isEmpty()) {
            described = null; // The cluster forgets it when a client without a session detaches.
        }
    }

    /** Like an observer, a client stops, because its application may remember what the new cluster has lost. */
    void stopBecauseReplaced(String server) {
        String why = server + " belongs to another cluster than the one that this client has used. After a restore or a"
                + " reinstall, counters and keys may have gone back. Check zab.servers, and restart this process";
        process().close(why);
        close();
        fail(new IllegalStateException(why));
    }

    /** Fails the waiting calls, because the cluster serves no client until an operator acts. */
    void onUpgradeHeld(String problem) {
        UpgradeHeldException refusal = new UpgradeHeldException(problem);
        commands.refuse(refusal);
        reads.refuse(refusal);
        process().claims().failAll(refusal);
    }

    /** Keeps this client's entry in the operators' list of instances current. */
    void describe() {
        String text = settings.description();
        int space = text.lastIndexOf(' ');
        InstanceCommand.Describe current =
                process().description().describe(text.substring(0, Math.max(0, space)), text.substring(space + 1));
        if (!text.isEmpty() && !current.equals(described) && !process().isClosed()) {
            described = current;
            commands.add(Records.encode(current), NEVER, (_, failure) -> {
                if (failure != null && !(failure instanceof PayloadTooLargeException)) {
                    described = null;
                }
            });
        }
    }

    DeadlinePassedException deadlinePassed(Duration deadline) {
        return deadlinePassed(deadline, null);
    }

    /** @param slowedBy why the server slows this client down, if that is known */
    DeadlinePassedException deadlinePassed(Duration deadline, @Nullable String slowedBy) {
        String cause = slowedBy != null && uplink.isAnswering() ? slowedBy : uplink.problem();
        return new DeadlinePassedException("Not applied within " + deadline.toMillis() + " ms. Cause: " + cause);
    }

    /** It needs no timer, which a closed client does not have. */
    void failLater(Completion completion, RuntimeException failure) {
        platform.dispatchInternal(() -> process().runLocked(() -> completion.complete(null, failure)));
    }

    // ---- Requests

    @Override
    public ProcessKind kind() {
        return ProcessKind.CLIENT;
    }

    /** Only a refutation uses the urgent lane. It is repeated until it is applied, and its completion is never called. */
    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        if (lane == MountHost.Lane.URGENT) {
            process().runLocked(() -> commands.refute(record));
        } else if (!submit(record, lane, deadline, completion)) {
            if (lane == MountHost.Lane.DIRECT_WAITING && rejections.incrementAndGet() % DEFERRED_REJECTION_EVERY != 0) {
                throw overloaded();
            }
            OverloadedException overload = overloaded();
            platform.deferRejection(() -> process().runLocked(() -> completion.complete(null, overload)));
        }
    }

    @Override
    public boolean tryPropose(byte[] record, Duration deadline, Completion completion) {
        return waitsForRoom()
                ? submit(record, MountHost.Lane.PRIORITY, deadline, completion)
                : RecipeHost.super.tryPropose(record, deadline, completion);
    }

    /** The future completes under the monitor. */
    @Override
    public CompletableFuture<?> proposeWithoutDeadline(byte[] record, MountHost.Lane lane) {
        CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
        Completion completion = (result, failure) -> {
            if (failure == null) {
                future.complete(result);
            } else {
                future.completeExceptionally(failure);
            }
        };
        return submit(record, lane, NEVER, completion) ? future : CompletableFuture.failedFuture(overloaded());
    }

    /** Returns false if the client has no capacity. */
    private boolean submit(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        if (record.length > payloadBytesMax) {
            failLater(
                    completion,
                    new PayloadTooLargeException("Not applied: the request has " + record.length
                            + " bytes, and the limit is " + payloadBytesMax + ". Send less at once"));
            return true;
        }
        // Bulk writes must not shut out claims and releases, whose number has its own limits.
        boolean exempt =
                lane == MountHost.Lane.CONTROL || (lane == MountHost.Lane.PRIORITY && Frames.weightOf(record) == 1);
        int weight = exempt ? 0 : Frames.weightOf(record);
        if (!exempt && !reserve(weight, lane, deadline)) {
            return false;
        }
        Completion releasing = (result, failure) -> {
            capacity.release(weight);
            completion.complete(result, failure);
        };
        process().runLocked(() -> {
            if (closed) {
                failLater(releasing, process().closedException());
            } else {
                commands.add(record, deadline, releasing);
            }
        });
        return true;
    }

    private boolean reserve(int weight, MountHost.Lane lane, Duration deadline) {
        try {
            return capacity.tryAcquire(weight)
                    || (lane == MountHost.Lane.DIRECT_WAITING
                            && waitsForRoom()
                            && capacity.tryAcquire(weight, Checks.nanos(deadline), TimeUnit.NANOSECONDS));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static OverloadedException overloaded() {
        return new OverloadedException("Not applied: this client has " + WEIGHT_MAX
                + " writes or 64 MiB pending. Back off and retry, or set zab.wait-for-room");
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        if (lane == MountHost.Lane.DIRECT_WAITING) {
            // A caller waits for it, and a server may hold a plain barrier back for a batch.
            Completion passed =
                    (_, failure) -> completion.complete(failure == null ? new Zxid(mirror.zxid()) : null, failure);
            process().runLocked(() -> reads.ask(new Query.UsedBytes(), true, deadline, passed));
        } else {
            process().runLocked(() -> reads.barrier(deadline, completion));
        }
    }

    @Override
    public boolean waitsForRoom() {
        return settings.waitForRoom();
    }

    @Override
    public @Nullable String notReadyReason() {
        return health().problem();
    }

    @Override
    public LossCause outageCause() {
        return uplink.foundNoQuorum() ? LossCause.NO_QUORUM : LossCause.LINK;
    }

    @Override
    public String describeOutage(LossCause cause) {
        return (cause == LossCause.NO_QUORUM ? "its servers had no quorum (" : "it reached no working server (")
                + uplink.problem() + ")";
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public int activeVersion() {
        return activeVersion;
    }

    @Override
    public boolean isLearningVersion() {
        return learningVersion;
    }

    @Override
    public String describeInactiveVersion() {
        return Objects.requireNonNullElse(notReadyReason(), inactive.cause());
    }

    @Override
    public @Nullable String heldUpgrade() {
        Frame.Inactive known = inactive;
        return known.held() ? known.cause() : null;
    }

    @Override
    public boolean isReachable(int peer) {
        return false;
    }

    // ---- The platform

    @Override
    public long nanoTime() {
        return platform.nanoTime();
    }

    @Override
    public long leaseNanoTime() {
        return platform.leaseNanoTime();
    }

    @Override
    public long wallMillis() {
        return platform.wallMillis();
    }

    @Override
    public void dispatch(Runnable task) {
        platform.dispatch(task);
    }

    @Override
    public void dispatchInternal(Runnable task) {
        platform.dispatchInternal(task);
    }

    @Override
    public boolean tryDispatchInternal(Runnable task) {
        return platform.tryDispatchInternal(task);
    }

    @Override
    public StageExecutor stageExecutor() {
        return platform.stageExecutor();
    }

    @Override
    public int callbackBacklog() {
        return platform.callbackBacklog();
    }

    @Override
    public void wakeUp() {
        platform.wakeUp();
    }

    @Override
    public void fail(Throwable cause) {
        platform.fail(cause);
    }

    @Override
    public boolean allowsBlocking() {
        return platform.allowsBlocking();
    }
}
