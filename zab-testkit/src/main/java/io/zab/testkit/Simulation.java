package io.zab.testkit;

import io.zab.Codec;
import io.zab.StateMachine;
import io.zab.TypedStateMachine;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.run.Campaign;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Shrinker;
import io.zab.testkit.internal.run.Shrunk;
import io.zab.testkit.internal.run.Worlds;
import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.SimCluster;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests your state machine on a simulated cluster.
 *
 * <p>Each run executes the production protocol and storage code in one thread and in virtual time. Its seed determines
 * the crashes, power losses, partitions, lost data directories, snapshots and leader changes.
 *
 * <pre>{@code
 * Simulation.builder()
 *         .peers(3)
 *         .stateMachine(Ledger::new)
 *         .requests(random -> transfer(random.nextInt(10), random.nextInt(10)))
 *         .checkEach(ledger -> assertEquals(1000, ledger.total()))
 *         .build()
 *         .run(100); // seeds 1 to 100; a second or two
 * }</pre>
 *
 * <p>For a {@link TypedStateMachine}, start with {@link #typed}.
 *
 * <p>A run checks the library's invariants, your own checks, and that the state machine is <b>deterministic</b>:
 *
 * <ul>
 *   <li>Each peer applies every transaction to two instances, one of which is periodically restored from a snapshot.
 *       Their results must be equal.
 *   <li>The snapshots of all peers at the same zxid must be equal.
 *   <li>Replaying all transactions after the run must produce the same state.
 * </ul>
 *
 * <p>An {@linkplain io.zab.OnDiskState on-disk state machine} runs on real files in temporary folders. Each peer periodically
 * reopens its database, and each run ends with the checks of {@link io.zab.testkit.cluster.TestCluster#assertStateSurvivesCrash}.
 * A run opens hundreds of databases, so use few seeds.
 *
 * <p>A failing run is shrunk to a smaller one before the failure is thrown. A seed produces the same run in any JVM,
 * provided that the state machine is deterministic and neither it nor zab has changed.
 *
 * <p>This class is immutable and thread-safe. State machines are called on the thread that runs the seed.
 *
 * <p>Typed state machines on the heap are compared as in the test cluster: by {@code replicaDigest}, and field by field
 * if that digest is from {@code StateDigest.ofSnapshot}. Untyped ones are compared by their snapshots, so write maps
 * and sets in sorted order, or provide a {@code digest}. A database of either kind is compared by its
 * {@code replicaContents()} or else its snapshot, and by its own digest. The same bytes in another order only log a
 * warning, because swapped columns look like unsorted rows. Write the rows sorted, and treat that warning as a bug.
 *
 * <p>Every seventh transaction, a peer's second instance is rebuilt from a snapshot of its first. A snapshot must not
 * change when later transactions are applied, and {@code restore} must replace the whole state. The injected disk
 * faults are logged only at TRACE level.
 *
 * @param <M> the state machine type
 */
public final class Simulation<M extends StateMachine> {
    private final SimulationBuilder<M> settings;

    Simulation(SimulationBuilder<M> settings) {
        this.settings = settings;
    }

    /**
     * Creates a builder. {@link SimulationBuilder#stateMachine} and {@link SimulationBuilder#requests} are required.
     *
     * @return a builder with default settings
     */
    public static SimulationBuilder<StateMachine> builder() {
        return new SimulationBuilder<>();
    }

    /**
     * Creates a builder for a typed state machine. {@link TypedSimulationBuilder#commands} is required.
     *
     * @param <C> the type of the commands
     * @param <S> the type of the state machine
     * @param codec the codec of the state machine's mount
     * @param fresh creates a new state machine in its initial state
     * @return a builder with default settings
     */
    public static <C, S extends TypedStateMachine<C, ?>> TypedSimulationBuilder<C, S> typed(
            Codec<C> codec, Supplier<S> fresh) {
        return new TypedSimulationBuilder<>(codec, fresh);
    }

    /**
     * Runs seeds 1 to {@code seeds}.
     *
     * @param seeds the number of runs
     * @return the totals of all runs
     * @throws SimulationFailure on the first run that fails a check
     */
    public SimulationReport run(int seeds) {
        return run(1, seeds);
    }

    /**
     * Runs a range of seeds.
     *
     * @param from the first seed
     * @param to the last seed, inclusive
     * @return the totals of all runs
     * @throws SimulationFailure on the first run that fails a check
     * @throws IllegalArgumentException if {@code to} is less than {@code from}
     */
    public SimulationReport run(long from, long to) {
        if (to < from) {
            throw new IllegalArgumentException("run(from, to) needs from <= to, but they are " + from + " and " + to);
        }
        return run(from, to, null);
    }

    /**
     * Runs consecutive seeds for a limited time. A nightly build should pass a different first seed each time, and
     * print it.
     *
     * @param from the first seed, which always runs
     * @param atMost the time after which no further run starts
     * @return the totals of all runs
     * @throws SimulationFailure on the first run that fails a check
     */
    public SimulationReport run(long from, Duration atMost) {
        return run(from, Long.MAX_VALUE, atMost);
    }

    private SimulationReport run(long from, long to, @Nullable Duration atMost) {
        AtomicLong transactions = new AtomicLong();
        try (Runs worlds = new Runs(settings, transactions::incrementAndGet)) {
            return run(from, to, atMost, worlds, transactions);
        }
    }

    private SimulationReport run(long from, long to, @Nullable Duration atMost, Runs worlds, AtomicLong transactions) {
        AtomicReference<@Nullable Failure> first = new AtomicReference<>();
        Campaign campaign = new Campaign(worlds, settings.plan(from), to, atMost, (_, _, failure) -> {
            worlds.close();
            if (failure != null) {
                first.compareAndSet(null, failure);
            }
        });
        Campaign.Progress all;
        try {
            all = campaign.untilFailure().run(settings.threads());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running simulations", e);
        }
        Failure failure = first.get();
        if (failure != null) {
            throw toFailure(Shrinker.shrink(worlds, failure, settings.shrinkFor()), worlds);
        }
        return new SimulationReport(all.runs(), transactions.get(), all.steps(), all.virtualSeconds());
    }

    /**
     * Replays one run.
     *
     * @param words the value of {@link SimulationFailure#replay()}, such as {@code "seed=17 peers=3 faults=t3"}, or
     *     just a seed, such as {@code "seed=17"}
     * @return the totals of the run
     * @throws SimulationFailure if the run fails a check; the failure is not shrunk
     */
    public SimulationReport replay(String words) {
        Plan plan = Plan.parse(settings.plan(0).words() + " " + words);
        AtomicLong transactions = new AtomicLong();
        try (Runs worlds = new Runs(settings, transactions::incrementAndGet)) {
            SimCluster world = worlds.make(plan, settings.trace(), 1);
            Failure failure = Failure.of(world, plan);
            if (failure != null) {
                throw toFailure(new Shrunk(failure, failure, 1, 0), worlds);
            }
            return new SimulationReport(1, transactions.get(), world.steps(), world.now() / 1e9);
        }
    }

    private SimulationFailure toFailure(Shrunk shrunk, Worlds worlds) {
        Failure failure = shrunk.to();
        String timeline = failure.story(worlds, Shrunk.LINES);
        String replay = bare(failure.exactly());
        String context = failure.thrown() instanceof Violation violation ? violation.context() : "";
        // Without a context, the cause may be in the protocol, so the trace is the best evidence.
        String message = failure.message() + "\n\n" + (context.isEmpty() ? timeline : context)
                + "\nreplay with: simulation.replay(\"" + replay + "\")\n  the whole run: simulation.replay(\""
                + bare(shrunk.from().exactly()) + "\")\nseed " + failure.plan().seed() + ", event " + failure.events()
                + "; reduced: " + shrunk.figures()
                + (context.isEmpty() ? "" : "\nSimulationFailure.timeline() has the protocol's trace.");
        return new SimulationFailure(failure.message(), timeline, replay, message, failure.thrown());
    }

    private static String bare(Plan plan) {
        return plan.words().replace("--", "");
    }

    /** Creates the runs of the user's state machine. Each thread has one run at a time, whose databases only it may close. */
    private static final class Runs implements Worlds, AutoCloseable {
        private final SimulationBuilder<?> settings;
        private final Runnable transactions;
        private final Map<Thread, MachineWorkload<?>> current = new ConcurrentHashMap<>();

        Runs(SimulationBuilder<?> settings, Runnable transactions) {
            this.settings = settings;
            this.transactions = transactions;
        }

        @Override
        public SimCluster make(Plan plan, @Nullable PrintStream trace, int kept) {
            close();
            MachineWorkload<?> workload = settings.workload(transactions);
            current.put(Thread.currentThread(), workload);
            Options options = new Options(plan.seed(), plan.peers(), plan.steps(), plan.reduction(), settings.setup());
            return new SimCluster(options, workload, trace, kept);
        }

        /** Ends the calling thread's run. */
        @Override
        public void close() {
            MachineWorkload<?> ended = current.remove(Thread.currentThread());
            if (ended != null) {
                ended.close();
            }
        }
    }
}
