package io.zab.zookeeper.sim;

import io.zab.PeerId;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Application;
import io.zab.testkit.internal.sim.Randoms;
import io.zab.testkit.internal.sim.RunControl;
import io.zab.testkit.internal.sim.Workload;
import io.zab.zookeeper.internal.auth.Credentials;
import io.zab.zookeeper.internal.connection.ServerSettings;
import io.zab.zookeeper.internal.session.Timing;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The servers and clients of one simulated run. The seed chooses their timeouts and pace. */
final class ZkRun implements Workload {
    static final int PAYLOAD_BYTES = 256;

    private static final int CLIENTS = 6;
    /** The faults last for at least so many of the shortest session timeouts. */
    private static final int FAULTY_TIMEOUTS = 12;

    final SplittableRandom random;
    final LogChecks log = new LogChecks(this);
    final Map<Activity, Long> counts = new EnumMap<>(Activity.class);

    private final Map<Integer, SimNode> nodes = new TreeMap<>();
    private final List<SimClient> clients = new ArrayList<>();
    private RunControl control;
    private Timing timing;
    private CalmChecks calm;
    private long paceNanos;

    ZkRun(long seed) {
        random = Randoms.of(seed, "zookeeper");
    }

    static ServerSettings settings(int peer, Timing timing) {
        return new ServerSettings(peer, timing, 0, 1 << 20, 64 << 20, 0, 1000, Credentials.NONE, Set.of());
    }

    @Override
    public void start(RunControl started) {
        control = started;
        long follower = control.timings().followerTimeout().toNanos();
        long shortest = follower * random.nextInt(1, 5);
        timing =
                new Timing(shortest, 2 * shortest, control.timings().heartbeat().toNanos(), follower, follower);
        paceNanos = shortest / random.nextInt(4, 40);
        suspendFaultsLater(follower / random.nextInt(1, 6));
        actLater();
        resetDeadLinks();
        if (oneIn(3)) {
            after(random.nextLong(FAULTY_TIMEOUTS * shortest), this::restartAll);
        }
    }

    /** Faults come faster than sessions expire, so a partition rarely lasts long enough unless they pause. */
    private void suspendFaultsLater(long burstNanos) {
        after(random.nextLong(2 * burstNanos), () -> {
            long nanos = random.nextLong(timing.sessionMax() * (oneIn(2) ? 1 : 2));
            control.suspendFaults(nanos);
            after(nanos, () -> suspendFaultsLater(burstNanos));
        });
    }

    private void restartAll() {
        if (isFaulty()) {
            nodes.keySet().forEach(peer -> control.restart(peer, false));
            count(Activity.RESTARTS_OF_ALL);
        }
    }

    private void actLater() {
        if (!isFaulty()) {
            return;
        }
        while (liveClients().size() < CLIENTS) {
            SimClient client = new SimClient(this, clients.size(), timing.sessionMin() * random.nextInt(2, 5) / 2);
            clients.add(client);
            client.connect();
        }
        SimClient client = anyClient();
        if (random.nextLong(timing.sessionMin()) < paceNanos) {
            client.disturb();
        } else if (client.id % 3 != 0) {
            client.act();
        }
        after(random.nextLong(paceNanos), this::actLater);
    }

    /** The sockets of a dead process are reset sooner or later. */
    private void resetDeadLinks() {
        for (SimClient client : liveClients()) {
            if (client.link() != null && !client.link().node.isOpen() && (oneIn(3) || !isFaulty())) {
                client.link().close();
            }
        }
        after(timing.heartbeat(), this::resetDeadLinks);
    }

    @Override
    public Application application(PeerId peer) {
        return new SimNode(this);
    }

    void onStart(SimNode node) {
        nodes.put(node.id(), node);
    }

    /** The simulator's own requests are malformed records. They fill the log, so that a slow peer needs a snapshot. */
    @Override
    public byte[] request(RandomGenerator source, int bytesMax) {
        byte[] filler = new byte[PAYLOAD_BYTES];
        filler[0] = -1;
        return filler;
    }

    @Override
    public boolean needsMoreTime() {
        return now() < FAULTY_TIMEOUTS * timing.sessionMin();
    }

    @Override
    public void onHealed() {
        calm = new CalmChecks(this, control);
        calm.start();
    }

    @Override
    public boolean isSettled() {
        return calm != null && calm.isDone();
    }

    @Override
    public void end() {}

    // ---- For the nodes, the clients and the checks

    /** Whether faults and requests are still being started. */
    boolean isFaulty() {
        return calm == null;
    }

    /** Whether the faults ended so long ago that no live client may lose its session. */
    boolean isCalm() {
        return calm != null && calm.hasRecovered();
    }

    /** Runs an action later, unless the run has settled by then. */
    void after(long nanos, Runnable action) {
        control.after(nanos, () -> {
            if (!isSettled()) {
                action.run();
            }
        });
    }

    long now() {
        return control.now();
    }

    int peers() {
        return control.peers();
    }

    /** Returns the largest error of a clock's rate in permille. */
    int drift() {
        return control.clockDriftPermille();
    }

    Timing timing() {
        return timing;
    }

    SimNode node(int peer) {
        return nodes.get(peer);
    }

    List<SimNode> readyNodes() {
        return nodes.values().stream()
                .filter(node -> node.isOpen() && node.epoch() != 0)
                .toList();
    }

    List<SimClient> liveClients() {
        return clients.stream().filter(client -> !client.hasEnded()).toList();
    }

    SimClient anyClient() {
        List<SimClient> live = liveClients();
        return live.get(random.nextInt(live.size()));
    }

    /** Returns null if the session's handshake never reached its client. */
    SimClient clientOf(long session) {
        return clients.stream()
                .filter(client -> client.session == session)
                .findAny()
                .orElse(null);
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    void check(boolean holds, String invariant, String format, Object... values) {
        if (!holds) {
            throw new Violation(invariant, "core", String.format(Locale.ROOT, format, values));
        }
    }

    /** Checks an invariant that depends on the rates of the clocks. */
    void checkTimed(boolean holds, String invariant, String format, Object... values) {
        check(holds || control.hadClockFault(), invariant, format, values);
    }

    void note(int peer, String detail) {
        control.note(peer, "ZOOKEEPER", detail);
    }

    void count(Activity activity) {
        counts.merge(activity, 1L, Long::sum);
    }
}
