package io.zab.testkit.internal.sim;

import io.zab.message.RequestBlock;
import io.zab.protocol.PeerSettings;
import io.zab.testkit.sim.Fault;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a run, derived from its seed: timeouts, latencies, limits, load and fault weights. Each fault is
 * disabled in about half of the seeds so that many combinations occur. A quarter of the seeds inject faults during
 * bootstrap.
 */
public final class Options {
    /**
     * Mostly common sizes, plus edge cases: a single peer, a quorum that needs all peers, even sizes and a large
     * cluster.
     */
    private static final int[] PEERS = {1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7};

    /** The default timeouts of a production node. */
    public static final PeerSettings.Timings DEFAULT_TIMINGS = new PeerSettings.Timings(
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofMillis(900),
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(25),
            Duration.ofSeconds(1),
            Duration.ofMillis(300));

    /**
     * The default follower timeout is five times the mean random one. Faults and load are slowed by the same factor, or
     * a run would end before the first timeout.
     */
    private static final int DEFAULT_PACE = 5;

    final long seed;
    /** The number of machines, including spares and observers. */
    final int peers;

    final Layout layout;
    /** Whether an {@link Operator} changes the voters and replaces observers. */
    final boolean membership;

    /** Whether the workload generates a heavy load. */
    final boolean loaded;

    final int steps;
    final PeerSettings.Timings timings;
    final boolean defaultTimeouts;
    PeerSettings.Limits limits;
    final long tickNanos;
    final long hopNanos;
    final long netNanos;
    final long netJitterNanos;
    final boolean stragglers;
    final long redialNanos;
    final long writeNanos;
    long syncNanos;
    final long proveNanos;
    final long applyNanos;
    final int groupMax;
    final long loadNanos;
    final int burstMax;
    final int outstandingMax;
    final int payloadMax;
    final long deadlineNanos;
    final int snapshotEvery;
    /**
     * The transfer time of each snapshot chunk. In some seeds a transfer outlasts every timeout. Zero for user state
     * machines, whose snapshots have no size bound.
     */
    final long chunkNanos;

    final int segmentBytes;
    final long faultNanos;
    final int[] faultWeights;
    final boolean faultsDuringBootstrap;
    final int targeted;
    /** The trigger for targeted faults other than failover steps. */
    final @Nullable FaultTrigger trigger;

    /** The percentage of disk reads that are unusually slow. */
    final int slowReads;

    final @Nullable DiskTrigger diskTrigger;
    /** The probability of a fault at each {@link #diskTrigger}, in percent. */
    final int diskTargeted;

    final int stale;
    final long readNanos;
    final int readBurstMax;
    /** Whether clients issue the next read as soon as the previous one completes. */
    final boolean eagerReads;

    /**
     * The number of steps between status checks. A check costs more than a step, so few seeds check after every step.
     */
    final int statusEvery;

    int clockDrift;
    final Reduction reduction;
    final boolean healsAll;

    /** Whether most processes keep a part of their state in a database. */
    boolean databases;

    /** Whether a leader with a poor link gives way. Some seeds turn that off, as users can. */
    boolean transfersOnPoorLinks;

    /** Whether a leader waits for slow nodes (rule L14). As on real nodes, it usually does. */
    boolean waitsForSlowNodes;

    /** The machine whose links carry no timed pings, as with some transports; or 0. */
    int untimed;

    /** Whether the run ends with a {@link LastingLinkFault}. */
    boolean badLinks;

    /** Whether the run ends with a {@link PacingCheck}. */
    boolean pacing;

    /**
     * Derives all options from the seed.
     *
     * @param peers the cluster size, or 0 to let the seed choose from 1 to 7
     */
    public Options(long seed, int peers, int steps) {
        this(seed, peers, steps, Reduction.NONE, Setup.DRAWN);
    }

    /**
     * Derives the options from the seed, omitting what {@code reduction} removes and keeping what {@code setup} fixes.
     */
    public Options(long seed, int peers, int steps, Reduction reduction, Setup setup) {
        this(seed, peers, steps, reduction, setup, false, null);
    }

    /**
     * Derives the options of a run with voter changes, observers and mixed feature levels.
     *
     * @param founders the initial number of voters, or 0 to let the seed choose
     */
    public static Options withMembership(long seed, int founders, int steps, Reduction reduction) {
        return withMembership(seed, founders, steps, reduction, Setup.DRAWN);
    }

    /** Like {@link #withMembership(long, int, int, Reduction)}, but keeps what {@code setup} fixes. */
    public static Options withMembership(long seed, int founders, int steps, Reduction reduction, Setup setup) {
        return new Options(seed, founders, steps, reduction, setup, true, null);
    }

    /**
     * Derives the options of three voters under a heavy load, which the workload generates. They have the default
     * timeouts and these limits, and take no snapshots.
     */
    public static Options forLoad(long seed, int payloadBytesMax, PeerSettings.Limits limits) {
        return forLoad(seed, 3, payloadBytesMax, limits);
    }

    /** Like {@link #forLoad(long, int, PeerSettings.Limits)}, for this number of voters. */
    public static Options forLoad(long seed, int voters, int payloadBytesMax, PeerSettings.Limits limits) {
        Setup setup = new Setup(payloadBytesMax, Integer.MAX_VALUE, new TreeSet<>(), true, true);
        return new Options(seed, voters, 1, Reduction.NONE.load(0, 0), setup, false, limits);
    }

    /**
     * Derives the options of a run that ends with a lasting fault of some links. It has the default timeouts and exact clocks.
     *
     * @param peers the cluster size, which is at least three; or 0 to let the seed choose three or five
     */
    public static Options withBadLinks(long seed, int peers, int steps, Reduction reduction) {
        return withBadLinks(seed, peers, steps, reduction, /* membership= */ false);
    }

    /** Like {@link #withBadLinks(long, int, int, Reduction)}. With {@code membership}, {@code peers} is the initial number of voters. */
    public static Options withBadLinks(long seed, int peers, int steps, Reduction reduction, boolean membership) {
        int size = peers != 0 ? Math.max(3, peers) : Randoms.of(seed, "voters").nextBoolean() ? 3 : 5;
        Options options =
                new Options(seed, size, steps, reduction, new Setup(0, 0, null, true, true), membership, null);
        options.badLinks = true;
        return options.withGradedLinks();
    }

    /**
     * Derives the options of a run without faults that ends with a {@link PacingCheck}. Three voters and two observers have the default
     * timeouts, and in half of the seeds slow fsyncs.
     */
    public static Options forPacing(long seed, Reduction reduction) {
        Setup setup = new Setup(PacingCheck.LARGE_BYTES, Integer.MAX_VALUE, new TreeSet<>(), true, true);
        Options options = new Options(
                seed,
                new Layout(3, 0, 2),
                1,
                reduction.only(new TreeSet<>()).load(0, 0),
                setup,
                true,
                PacingCheck.LIMITS);
        SplittableRandom disks = Randoms.of(seed, "slow fsyncs");
        if (disks.nextBoolean()) {
            options.syncNanos = disks.nextLong(millis(10), millis(40));
        }
        options.pacing = true;
        return Randoms.of(seed, "waits for slow nodes").nextInt(8) > 0 ? options : options.withoutWait();
    }

    /** Lets no leader of this run wait for slow nodes. Call it before the options are used. */
    Options withoutWait() {
        waitsForSlowNodes = false;
        return this;
    }

    /** Prepares a run that requires a leader with a poor link to give way. Its clocks are exact, because drift makes pings late. */
    public Options withGradedLinks() {
        transfersOnPoorLinks = true;
        untimed = 0;
        faultWeights[Fault.CLOCK.ordinal()] = 0;
        clockDrift = 0;
        return this;
    }

    /** Returns a peer's election priority. Under a load, up to five voters have different ones. */
    public int priorityOf(int peer) {
        return loaded ? Math.floorMod(seed + 2L * peer, 5) : 0;
    }

    private Options(
            long seed,
            int peers,
            int steps,
            Reduction reduction,
            Setup setup,
            boolean membership,
            PeerSettings.@Nullable Limits loadLimits) {
        this(seed, chooseLayout(seed, peers, membership), steps, reduction, setup, membership, loadLimits);
    }

    private static Layout chooseLayout(long seed, int peers, boolean membership) {
        if (membership) {
            return Layout.choose(Randoms.of(seed, "layout"), peers);
        }
        return new Layout(peers == 0 ? PEERS[Randoms.of(seed, "options").nextInt(PEERS.length)] : peers, 0, 0);
    }

    private Options(
            long seed,
            Layout layout,
            int steps,
            Reduction reduction,
            Setup setup,
            boolean membership,
            PeerSettings.@Nullable Limits loadLimits) {
        this.loaded = loadLimits != null;
        this.membership = membership;
        this.reduction = reduction;
        this.healsAll = setup.healsAll();
        SplittableRandom random = Randoms.of(seed, "options");
        this.seed = seed;
        var _ = random.nextInt(PEERS.length); // The first value has chosen the cluster size.
        this.layout = layout;
        this.peers = layout.size();
        SplittableRandom triggers = Randoms.of(seed, "aim");
        this.trigger = membership && triggers.nextBoolean()
                ? FaultTrigger.atChanges(triggers)
                : setup.faults() == null ? FaultTrigger.choose(triggers, this.peers) : null;
        FaultTrigger.Beginning beginning = trigger == null ? null : trigger.beginning();
        // Give rare procedures time to occur. A larger cluster needs more events for the same progress.
        this.steps = beginning == null && !membership ? steps : steps * Math.max(2, this.peers / 2 + 1);
        PeerSettings.Timings odd = oddTimings(random);
        this.defaultTimeouts = setup.defaultTimeouts()
                || setup.equals(Setup.DRAWN)
                        && Randoms.of(seed, "default timeouts").nextInt(8) == 0;
        this.timings = defaultTimeouts ? DEFAULT_TIMINGS : odd;
        int pace = defaultTimeouts ? DEFAULT_PACE : 1;
        long heartbeat = timings.heartbeat().toNanos();
        long follower = timings.followerTimeout().toNanos();
        int batch = 200 << random.nextInt(5);
        int small = 8 + random.nextInt(random.nextBoolean() ? 40 : 1200);
        int payload = Randoms.of(seed, "large payloads").nextInt(12) == 0 ? 16 * small : small;
        this.payloadMax = setup.payloadBytesMax() == 0 ? payload : setup.payloadBytesMax() + 1;
        long credit = Math.max((long) batch << random.nextInt(6), 2 * RequestBlock.sizeOf(payloadMax + 16));
        this.limits = loadLimits != null
                ? loadLimits
                : new PeerSettings.Limits(
                        batch,
                        (long) batch << random.nextInt(6),
                        (long) batch << random.nextInt(6),
                        (long) batch << random.nextInt(6),
                        (long) batch << 1 + random.nextInt(6),
                        (long) batch << 1 + random.nextInt(6),
                        credit,
                        snapshotPiece(64 << random.nextInt(5)),
                        1 + random.nextInt(20),
                        random.nextInt(4) == 0 ? 10 + random.nextInt(200) : 1_000_000);
        this.tickNanos = heartbeat / new int[] {10, 5, 3, 2}[random.nextInt(4)];
        this.hopNanos = log(random, 1_000, 300_000);
        this.netNanos = log(random, 20_000, 3_000_000);
        this.netJitterNanos = log(random, 20_000, 10_000_000);
        this.stragglers = Randoms.of(seed, "stragglers").nextInt(4) == 0 && setup.faults() == null;
        this.redialNanos = log(random, 500_000, 50_000_000);
        this.writeNanos = log(random, 5_000, 500_000);
        this.syncNanos = log(random, 50_000, 8_000_000);
        this.proveNanos = log(Randoms.of(seed, "proofs"), millis(20), millis(1_000));
        this.applyNanos = log(random, 1_000, loaded ? 20_000 : 2_000_000);
        this.groupMax = loaded ? 1000 : 1 + random.nextInt(random.nextBoolean() ? 3 : 50);
        this.loadNanos = pace * log(random, 2_000_000, 200_000_000);
        this.burstMax = random.nextInt(4) == 0 ? 40 : 1 + random.nextInt(6);
        this.outstandingMax = 1 + random.nextInt(random.nextBoolean() ? 8 : 100);
        this.deadlineNanos = pace * log(random, millis(20), millis(5_000));
        SplittableRandom chunks = Randoms.of(seed, "long snapshots");
        this.chunkNanos = chunks.nextInt(8) == 0 && !healsAll ? log(chunks, follower / 50, follower / 4) : 0;
        int often = (int) log(random, 3, 120);
        // Snapshot often, so that a returning peer needs records that the others have already compacted.
        boolean soon = chunkNanos > 0 || beginning != null && beginning.fault == Fault.OUTAGE;
        int every = soon ? Math.min(often, 10) : often;
        this.snapshotEvery = setup.snapshotEvery() == 0 ? every : setup.snapshotEvery();
        int segment = loaded ? 1 << 18 : 4096 << random.nextInt(4);
        this.segmentBytes = chunkNanos > 0 ? 4096 : segment;
        this.faultNanos = pace * log(random, millis(3), millis(60));
        this.faultWeights = new int[Fault.values().length];
        for (Fault fault : Fault.values()) {
            // A separate random source per fault, so that adding a kind does not change the other weights.
            SplittableRandom own = Randoms.of(seed, "weight of " + fault);
            // An outage suppresses other faults for a while, so keep it rare.
            int most = fault == Fault.OUTAGE ? 40 : 100;
            faultWeights[fault.ordinal()] = own.nextBoolean() ? (int) log(own, 1, most) : 0;
        }
        if (setup.faults() != null) {
            chooseFaults(setup.faults());
        }
        if (beginning != null) {
            int chosenWeight = faultWeights[beginning.fault.ordinal()];
            faultWeights[beginning.fault.ordinal()] = Math.max(chosenWeight, beginning.weight);
        }
        // Always heal links from time to time, or the run would make little progress.
        faultWeights[Fault.HEAL.ordinal()] = 30 + random.nextInt(60);
        this.faultsDuringBootstrap = random.nextInt(4) == 0;
        int atSteps = random.nextBoolean() ? 1 + random.nextInt(25) : 0;
        this.targeted = setup.faults() == null ? atSteps : 0;
        SplittableRandom diskTriggerRandom = Randoms.of(seed, "aim at a disk");
        boolean targetsDisks = diskTriggerRandom.nextBoolean() && setup.faults() == null;
        this.diskTrigger =
                targetsDisks ? DiskTrigger.values()[diskTriggerRandom.nextInt(DiskTrigger.values().length)] : null;
        boolean rare = diskTrigger != null && diskTrigger.isRare();
        this.diskTargeted = rare ? 20 + diskTriggerRandom.nextInt(80) : (int) log(diskTriggerRandom, 5, 60);
        SplittableRandom reads = Randoms.of(seed, "slow reads");
        this.slowReads = reads.nextBoolean() && setup.faults() == null ? (int) log(reads, 1, 30) : 0;
        this.stale = random.nextBoolean() ? random.nextInt(60) : 0;
        this.readNanos = pace * log(random, 2_000_000, 300_000_000);
        this.readBurstMax = random.nextInt(4) == 0 ? 20 : 1 + random.nextInt(4);
        this.eagerReads = Randoms.of(seed, "eager reads").nextInt(10) == 0;
        this.statusEvery = Randoms.of(seed, "status").nextInt(32) == 0 ? 1 : 256;
        // Drift makes pings late, and a run under load must not mistake the resulting transfer for one that the load
        // caused.
        this.clockDrift = !loaded && random.nextBoolean() ? (int) log(random, 1, 100) : 0;
        this.transfersOnPoorLinks =
                loaded || Randoms.of(seed, "transfers on poor links").nextInt(8) > 0;
        this.waitsForSlowNodes =
                loaded || Randoms.of(seed, "waits for slow nodes").nextInt(8) > 0;
        SplittableRandom pings = Randoms.of(seed, "untimed pings");
        this.untimed = !loaded && pings.nextInt(8) == 0 ? 1 + pings.nextInt(this.peers) : 0;
    }

    private static PeerSettings.Timings oddTimings(SplittableRandom random) {
        long heartbeat = millis(10 + random.nextInt(40));
        long follower = heartbeat * (5 + random.nextInt(5));
        return new PeerSettings.Timings(
                Duration.ofNanos(heartbeat),
                Duration.ofNanos(follower),
                Duration.ofNanos(Math.max(heartbeat * 4, follower * (6 + random.nextInt(4)) / 10)),
                Duration.ofNanos(heartbeat * 5),
                Duration.ofNanos(follower * (1 + random.nextInt(2))),
                Duration.ofNanos(follower * (1 + random.nextInt(2))),
                Duration.ofNanos(heartbeat / (1 + random.nextInt(4))),
                Duration.ofNanos(follower),
                Duration.ofNanos(heartbeat * (2 + random.nextInt(8))));
    }

    /**
     * Small chunks make partial transfers common. A user's state may be large and must arrive in time, so it gets large
     * ones.
     */
    private int snapshotPiece(int drawn) {
        return healsAll ? 1 << 16 : drawn;
    }

    private void chooseFaults(Set<Fault> chosen) {
        for (Fault fault : Fault.values()) {
            int drawn = faultWeights[fault.ordinal()];
            faultWeights[fault.ordinal()] = chosen.contains(fault) ? Math.max(drawn, 10) : 0;
        }
    }

    /**
     * Widens the followers' window and lengthens the epochs, because those of a seed can keep a distant peer from ever catching
     * up. Call it before the options are used.
     */
    public Options forDistantPeers() {
        limits = new PeerSettings.Limits(
                limits.batchBytesMax(),
                limits.historyCacheBytes(),
                1 << 16,
                limits.applyWindowBytes(),
                limits.undurableTailBytes(),
                limits.uncommittedBytes(),
                limits.forwardCreditBytes(),
                limits.snapshotChunkBytes(),
                limits.batchRecordsMax(),
                1_000_000);
        return this;
    }

    /** Adds databases to this run. Call it before the options are used. */
    public Options withDatabases() {
        databases = true;
        return this;
    }

    /** Returns how long an export takes, which in some seeds is longer than every timeout. */
    long exportNanos() {
        return databases && Randoms.of(seed, "slow exports").nextInt(4) == 0
                ? 5 * timings.syncTimeout().toNanos()
                : 0;
    }

    /** Returns the seed for latencies. */
    long timingSeed() {
        return seed + reduction.timing() * 0x9E3779B97F4A7C15L;
    }

    /** Returns the transfer time of the largest possible snapshot. */
    long snapshotNanos() {
        // Observers receive snapshots two at a time (rule O4). All peers but the leader may be observers.
        int turns = membership ? peers / 2 : 1;
        // A sender polls for its export. After a failed one, it waits for ten of the log thread's periods.
        long export = databases ? exportNanos() + 4 * timings.heartbeat().toNanos() + 10 * proveNanos : 0;
        return export + turns * chunkNanos * (Register.SNAPSHOT_BYTES_MAX / limits.snapshotChunkBytes() + 1);
    }

    /** Returns the time within which a started peer has usually connected to all others. */
    long linkedNanos() {
        return 2 * (redialNanos + 4 * (netNanos + hopNanos));
    }

    /** Whether the follower timeout is long enough for the message and fsync latencies. */
    boolean fits() {
        long hop = netNanos + netJitterNanos / 2 + 2 * hopNanos;
        return timings.followerTimeout().toNanos() >= 8 * hop + 8 * syncNanos + 2 * redialNanos;
    }

    private static long millis(long n) {
        return n * 1_000_000;
    }

    static long log(SplittableRandom random, long low, long high) {
        double x = Math.log(low) + random.nextDouble() * (Math.log(high) - Math.log(low));
        return Math.round(Math.exp(x));
    }

    @Override
    public String toString() {
        StringBuilder faults = new StringBuilder();
        for (Fault fault : Fault.values()) {
            if (faultWeights[fault.ordinal()] > 0) {
                faults.append(' ').append(fault).append('=').append(faultWeights[fault.ordinal()]);
            }
        }
        return "seed=" + seed + " peers=" + peers + (membership ? " " + layout : "")
                + (databases ? " with databases" : "") + (badLinks ? " with bad links" : "")
                + (pacing ? " with a slow node" : "")
                + (transfersOnPoorLinks ? "" : " transferOnPoorLinks=false")
                + (waitsForSlowNodes ? "" : " waitForSlowNodes=false")
                + (untimed == 0 ? "" : " with untimed pings at " + untimed) + " steps=" + steps
                + "\n  "
                + timings + "\n  " + limits
                + "\n  micros: tick="
                + tickNanos / 1000 + " hop=" + hopNanos / 1000 + " net=" + netNanos / 1000 + "+"
                + netJitterNanos / 1000 + (stragglers ? " with stragglers" : "") + " redial=" + redialNanos / 1000
                + " write=" + writeNanos / 1000 + " sync="
                + syncNanos / 1000 + " prove=" + proveNanos / 1000 + " apply=" + applyNanos / 1000 + "\n  load: every "
                + loadNanos / 1000
                + " us up to " + burstMax + " of up to " + payloadMax + " bytes, outstanding " + outstandingMax
                + ", deadline " + deadlineNanos / 1_000_000 + " ms; snapshot every " + snapshotEvery
                + (chunkNanos == 0 ? "" : ", each piece " + chunkNanos / 1000 + " us") + ", segments of "
                + segmentBytes + ", groups of " + groupMax + "\n  reads: every "
                + readNanos / 1000 + " us up to " + readBurstMax + (eagerReads ? ", and again once answered" : "")
                + "; clocks within " + clockDrift
                + " permille\n  faults every " + faultNanos / 1000 + " us:"
                + faults
                + (trigger == null ? "" : trigger)
                + (diskTrigger == null ? "" : " at " + diskTrigger + " " + diskTargeted + "%")
                + (faultsDuringBootstrap ? " during bootstrap" : "") + " targeted=" + targeted
                + "% stale=" + stale + "% slow reads=" + slowReads + "%";
    }
}
