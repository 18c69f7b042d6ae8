package io.zab.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.OverloadedException;
import io.zab.PeerId;
import io.zab.ResultLostException;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.command.Announce;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.gateway.Gateway;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.LossCause;
import io.zab.recipes.internal.process.RecipeHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;

/**
 * Three engines on one ideal log, with one thread and a clock that the test advances. Node 1 leads at first. The lease
 * is 3 s, the follower timeout 1 s and the propose timeout 10 s. Nothing happens between calls of {@link #run}.
 */
public final class ScriptedCluster {
    public static final Duration LEASE = Duration.ofSeconds(3);
    /** What a correct wall clock shows at first. */
    public static final Instant START = Instant.parse("2030-01-01T00:00:00.500Z");

    /** Replaces the newest version; see {@code AtPreviousVersion}. */
    static final ThreadLocal<Integer> DEFAULT_VERSION = new InheritableThreadLocal<>();

    private static final long STEP_NANOS = 10_000_000;

    private record Request(byte[] record, long deadline, RecipeHost.Completion completion) {}

    private record Committed(Transaction transaction, Node proposer, Request request) {}

    private record Read(int point, Request request) {}

    public Set<Integer> voters = new TreeSet<>(List.of(1, 2, 3));
    /** The time that the leader gives to records. */
    public Instant leaderTime = Instant.EPOCH;

    private final List<Committed> log = new ArrayList<>();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final boolean fastRelease;
    private final List<ScriptedClient> clients = new ArrayList<>();
    private final boolean onClients;
    private boolean running;

    /** What the gateways accept. */
    public final Map<String, Rights> tokens =
            new TreeMap<>(Map.of("any", new Rights("any", List.of(Rights.ANY), List.of(), 100)));

    public String clusterId = "first";

    /** Why the voters hold the next version back; null if an older node delays it. */
    public String hold;

    private int version;
    private final boolean skipsGate;
    private long now;
    private long epoch;
    private long counter;
    private int leader;
    private long processes;

    public final class Node implements RecipeHost {
        public final RecipeNode recipes = new RecipeNode(this);
        public final Engine zab = recipes.engine();
        /** False: it neither sends nor receives. */
        public boolean connected = true;
        /** True: it sends, but applies nothing. */
        public boolean stalled;
        /** Why it says that its renewals do not complete. */
        public LossCause outageCause = LossCause.NO_QUORUM;
        /** For how long it says that it has waited for a CPU. */
        public LongSupplier cpuWaitNanos = () -> 0;
        /** True: its callbacks wait. */
        public boolean callbacksBlocked;
        /** How many of this node's next proposals to reject as not applied. */
        public int rejections;
        /** True: it acts as if no other node could connect. */
        public boolean standalone;
        /** True: its state must not be used. */
        public boolean suspended;
        /** How far its wall clock is ahead. */
        public Duration skew = Duration.ZERO;

        public long heapBytes = Long.MAX_VALUE;
        public OptionalLong heapCapacity = OptionalLong.empty();
        /** The heap in use after a collection; null if all of it is. */
        public LongSupplier liveBytes;
        /** The heap that a collection frees. */
        public long garbageBytes;

        public int connectionsMax = Integer.MAX_VALUE;
        public int collections;
        public String notReadyReason;
        public boolean caughtUp = true;
        /** If set, its client's next blocking wait ends after this time, in which nothing runs. */
        public Duration pauseInNextWait;

        private final int id;
        private final Deque<Request> proposals = new ArrayDeque<>();
        private final Deque<Request> barriers = new ArrayDeque<>();
        private final Deque<Read> reads = new ArrayDeque<>();
        private final Deque<Runnable> callbacks = new ArrayDeque<>();
        private int applied;
        private boolean asleep;
        private long asleepNanos;
        private Gateway gateway;
        private ScriptedClient ownClient;

        private Node(int id) {
            this.id = id;
            zab.process()
                    .start(new Settings(
                            PeerId.of(id),
                            ++processes << 32,
                            LEASE,
                            fastRelease,
                            Timeouts.defaults(),
                            Duration.ofSeconds(10),
                            () -> 1 << 20));
        }

        public Gateway gateway() {
            if (gateway == null) {
                gateway = new Gateway(recipes, () -> clusterId, tokens::get, connectionsMax);
            }
            return gateway;
        }

        @Override
        public void await(CountDownLatch latch, long nanos) {
            if (pauseInNextWait != null) {
                jump(pauseInNextWait);
                pauseInNextWait = null;
            } else if (!running) {
                run();
            }
        }

        @Override
        public LossCause outageCause() {
            return outageCause;
        }

        @Override
        public long cpuWaitNanos() {
            return cpuWaitNanos.getAsLong();
        }

        @Override
        public boolean isSuspended() {
            return suspended;
        }

        @Override
        public long nanoTime() {
            return leaseNanoTime() - asleepNanos;
        }

        @Override
        public long leaseNanoTime() {
            return Long.MAX_VALUE - 1_000_000_000 + now; // It wraps, as System.nanoTime may.
        }

        @Override
        public long wallMillis() {
            return time().plus(skew).toEpochMilli();
        }

        @Override
        public Set<Integer> voters() {
            return voters;
        }

        @Override
        public long heapBytes() {
            return heapBytes;
        }

        @Override
        public long usedHeapBytes() {
            return liveBytes == null ? heapBytes : liveBytes.getAsLong() + garbageBytes;
        }

        @Override
        public void collectGarbage(Runnable then) {
            collections++;
            callbacks.add(() -> {
                garbageBytes = 0;
                zab.process().runLocked(then);
            });
        }

        @Override
        public OptionalLong heapCapacity() {
            return heapCapacity;
        }

        @Override
        public boolean hasCaughtUp() {
            return caughtUp;
        }

        @Override
        public String notReadyReason() {
            return notReadyReason;
        }

        @Override
        public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
            assertThat(Records.versionOf(record)).as("the record's version").isLessThanOrEqualTo(version);
            if (version == 3
                    && zab.process().application().isNamed()
                    && Records.decode(record) instanceof JobCommand.Join join) {
                // Release 0.4.0 announced its application without an origin.
                var announce =
                        new Announce(join.runner().session(), zab.process().application());
                proposals.add(new Request(Records.encode(announce), now + deadline.toNanos(), (_, _) -> {}));
            }
            proposals.add(new Request(record, now + deadline.toNanos(), completion));
        }

        @Override
        public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
            barriers.add(new Request(new byte[0], now + deadline.toNanos(), completion));
        }

        @Override
        public void dispatch(Runnable task) {
            callbacks.add(task);
        }

        @Override
        public StageExecutor stageExecutor() {
            return new DispatchingStages(this);
        }

        @Override
        public void wakeUp() {}

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public int activeVersion() {
            return version;
        }

        @Override
        public boolean isLearningVersion() {
            return skipsGate || !caughtUp;
        }

        @Override
        public String heldUpgrade() {
            return version < Records.VERSION ? hold : null;
        }

        @Override
        public String describeInactiveVersion() {
            return hold == null ? RecipeHost.super.describeInactiveVersion() : hold;
        }

        @Override
        public boolean isStandalone() {
            return standalone;
        }

        @Override
        public boolean isReachable(int peer) {
            return connected && node(peer).connected;
        }

        /** Suspends its machine, with its own client, while the others run on. Its monotonic clock is paused. */
        public void sleep(Duration time) {
            asleep = true;
            connected = false;
            advance(time);
            asleepNanos += time.toNanos();
            connected = true;
            asleep = false;
        }

        /** Returns whether it did anything. */
        private boolean step() {
            zab.process().poll();
            if (!callbacksBlocked && !callbacks.isEmpty()) {
                callbacks.remove().run();
            } else if (rejections > 0 && !proposals.isEmpty()) {
                rejections--;
                complete(proposals.remove(), null, new OverloadedException("rejected by the test"));
            } else if (!connected) {
                return expire(proposals) | expire(barriers);
            } else if (!proposals.isEmpty()) {
                Request request = proposals.remove();
                log.add(new Committed(
                        new Transaction(
                                Zxid.of(epoch, ++counter),
                                PeerId.of(id),
                                leaderTime,
                                ByteBuffer.wrap(request.record())),
                        this,
                        request));
            } else if (!barriers.isEmpty()) {
                reads.add(new Read(log.size(), barriers.remove()));
            } else if (!stalled && !reads.isEmpty() && reads.peek().point() <= applied) {
                complete(reads.remove().request(), Zxid.NONE, null);
            } else if (!stalled && applied < log.size()) {
                Committed next = log.get(applied++);
                Object result = recipes.apply(next.request().record(), next.transaction());
                if (equals(next.proposer())) {
                    complete(next.request(), result, null);
                }
            } else {
                return false;
            }
            return true;
        }

        private boolean expire(Deque<Request> requests) {
            List<Request> late = requests.stream()
                    .filter(request -> request.deadline() <= now)
                    .toList();
            requests.removeAll(late);
            late.forEach(request -> complete(request, null, new DeadlinePassedException("no quorum")));
            return !late.isEmpty();
        }

        private void complete(Request request, Object result, Throwable failure) {
            synchronized (zab.process()) {
                request.completion().complete(result, failure);
            }
        }

        /** Answers the reads that have passed the leader, and does nothing else. */
        public void completeReads() {
            while (!reads.isEmpty()) {
                complete(reads.remove().request(), Zxid.NONE, null);
            }
        }

        /** Ends a stall by restoring the leader's snapshot, so that the results of its own commands are lost. */
        public void catchUpBySnapshot() throws IOException {
            Node source = node(leader);
            recipes.restore(new DataInputStream(new ByteArrayInputStream(source.snapshot())));
            List<Committed> skipped = List.copyOf(log.subList(applied, source.applied));
            applied = source.applied;
            skipped.stream()
                    .filter(each -> equals(each.proposer()))
                    .forEach(each -> complete(each.request(), null, new ResultLostException("skipped")));
            stalled = false;
            run();
            if (onClients) {
                // The client has lost its connection, and dials again.
                for (int step = 0; step < 100 && ownClient.host.health().server() == null; step++) {
                    advance(Duration.ofNanos(STEP_NANOS));
                }
            }
        }

        public byte[] snapshot() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            recipes.snapshot().writeTo(new DataOutputStream(bytes));
            return bytes.toByteArray();
        }
    }

    public ScriptedCluster() {
        this(false);
    }

    public ScriptedCluster(boolean fastRelease) {
        this(fastRelease, Objects.requireNonNullElse(DEFAULT_VERSION.get(), Records.VERSION), false);
    }

    private ScriptedCluster(boolean fastRelease, int version, boolean skipsGate) {
        this.skipsGate = skipsGate;
        this.version = version;
        this.fastRelease = fastRelease;
        // A cluster serves no client before its upgrade, and a client cannot skip the gate.
        onClients =
                !skipsGate && Boolean.TRUE.equals(OnClients.Mode.CLIENTS.get()) && version >= Feature.CLIENTS.version();
        List.of(1, 2, 3).forEach(this::restart);
        elect(1);
    }

    /** Returns a cluster in which an older node holds the mount at this version, until {@link #completeUpgrade}. */
    public static ScriptedCluster atVersion(int version) {
        return new ScriptedCluster(false, version, false);
    }

    /**
     * Like {@link #atVersion}, but the nodes pass the gate of the previous release. They thus write the log that an older release
     * wrote, as far as its records are still in use.
     */
    public static ScriptedCluster withRulesOf(int version) {
        return new ScriptedCluster(false, version, true);
    }

    public void completeUpgrade() {
        activate(Records.VERSION);
    }

    public void activate(int next) {
        version = next;
        advance(Timeouts.defaults().heartbeat());
    }

    public Node node(int id) {
        return nodes.get(id);
    }

    public Engine zab(int id) {
        return onClients ? node(id).ownClient.zab : node(id).zab;
    }

    /** Returns how holders, runs and authors name {@link #zab}. */
    public PeerId peer(int id) {
        return zab(id).process().settings().self();
    }

    /** The inverse of {@link #peer}. */
    public int idOf(PeerId peer) {
        return nodes.keySet().stream()
                .filter(id -> peer(id).equals(peer))
                .findFirst()
                .orElseThrow();
    }

    /** Starts a client of a node, and lets it attach. */
    public ScriptedClient connect(int node, String token) {
        return connect(node, token, LEASE);
    }

    public ScriptedClient connect(int node, String token, Duration lease) {
        ScriptedClient client = new ScriptedClient(node(node), token, ++processes, lease);
        clients.add(client);
        client.host.start();
        run();
        return client;
    }

    /** Replaces a follower's process by a new one, which replays the log. */
    public void restart(int id) {
        nodes.put(id, new Node(id));
        if (onClients) {
            node(id).ownClient = new ScriptedClient(node(id), "any", ++processes);
            node(id).ownClient.host.start();
        }
        if (leader != 0) {
            node(leader).recipes.onFollowerSync(id);
        }
    }

    /** Starts a new epoch. The old leader learns of it only if it is connected. */
    public void elect(int id) {
        if (leader != 0 && node(leader).connected) {
            node(leader).recipes.onNotLeading();
        }
        run();
        leader = id;
        epoch++;
        counter = 0;
        node(id).recipes.onLeading(epoch);
        run();
    }

    /** Runs until nothing is left to do at this instant. */
    public void run() {
        running = true;
        boolean busy = true;
        while (busy) {
            busy = false;
            for (Node node : nodes.values()) {
                if (!node.asleep) {
                    busy |= node.step();
                    busy |= node.ownClient != null && node.ownClient.step();
                }
            }
            for (ScriptedClient client : clients) {
                busy |= client.step();
            }
        }
        running = false;
    }

    public void advance(Duration time) {
        long until = now + time.toNanos();
        run();
        while (now < until) {
            now = Math.min(until, now + STEP_NANOS);
            run();
        }
    }

    /** Moves the clock without running anything, as a pause of all processes would. */
    public void jump(Duration time) {
        now += time.toNanos();
    }

    /** Advances until the future is done, at most a minute, and returns the time that took. */
    public Duration advanceUntil(CompletableFuture<?> future) {
        long began = now;
        run();
        while (!future.isDone()) {
            assertThat(now - began)
                    .as("nanoseconds waited for a future")
                    .isLessThan(Duration.ofMinutes(1).toNanos());
            advance(Duration.ofNanos(STEP_NANOS));
        }
        return Duration.ofNanos(now - began);
    }

    public <T> T await(CompletableFuture<T> future) {
        advanceUntil(future);
        return future.join();
    }

    /** Returns what a correct wall clock shows. */
    public Instant time() {
        return START.plusNanos(now);
    }

    public List<byte[]> records() {
        return log.stream().map(each -> each.request().record()).toList();
    }

    public int logSize() {
        return log.size();
    }

    public long usedBytes() {
        return node(leader).recipes.state().usedBytes();
    }
}
