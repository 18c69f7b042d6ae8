package io.zab.testkit;

import io.zab.StateMachine;
import io.zab.testkit.internal.ReorderWarning;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.sim.Setup;
import io.zab.testkit.sim.Fault;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link Simulation}. Not thread-safe.
 *
 * @param <M> the state machine type
 */
public final class SimulationBuilder<M extends StateMachine> {
    private @Nullable Supplier<? extends M> machine;
    private @Nullable Function<RandomGenerator, byte[]> requests;
    private @Nullable Function<M, byte[]> digest;
    private final List<Consumer<? super M>> each = new ArrayList<>();
    private final List<Consumer<? super List<M>>> atEnd = new ArrayList<>();
    private final ReorderWarning reorders = new ReorderWarning();
    private int peers;
    private int steps = Plan.STEPS;
    private int snapshotEvery;
    private int payloadBytesMax = 1024;
    private int threads = 1;
    private @Nullable Set<Fault> faults;
    private Duration shrinkFor = Duration.ofSeconds(20);
    private @Nullable PrintStream trace;

    SimulationBuilder() {}

    /**
     * Sets the factory for the state machine under test. Required; call it before adding checks.
     *
     * <p>The factory is called at every simulated process start, and for the extra instances that the determinism
     * checks use.
     *
     * @param <N> the state machine type
     * @param fresh creates a new state machine in its initial state
     * @return this builder
     */
    @SuppressWarnings("unchecked") // checks added earlier accept any state machine
    public <N extends StateMachine> SimulationBuilder<N> stateMachine(Supplier<? extends N> fresh) {
        SimulationBuilder<N> typed = (SimulationBuilder<N>) this;
        typed.machine = fresh;
        return typed;
    }

    /**
     * Sets the generator of request payloads. Required.
     *
     * @param next creates one payload, using the given generator as its only source of randomness
     * @return this builder
     */
    public SimulationBuilder<M> requests(Function<RandomGenerator, byte[]> next) {
        this.requests = next;
        return this;
    }

    /**
     * Adds a check that runs on a peer's state machine after each transaction it applies. May be called repeatedly.
     *
     * @param check throws to fail the run; must not modify the state machine
     * @return this builder
     */
    public SimulationBuilder<M> checkEach(Consumer<? super M> check) {
        each.add(check);
        return this;
    }

    /**
     * Adds a check that runs at the end of each run, when all faults are healed and every peer has applied every
     * transaction. May be called repeatedly.
     *
     * <p>The check is skipped in the few runs that end early because a data directory was rolled back in a way that no
     * peer could detect.
     *
     * @param check receives one state machine per peer and throws to fail the run
     * @return this builder
     */
    public SimulationBuilder<M> checkAtEnd(Consumer<? super List<M>> check) {
        atEnd.add(check);
        return this;
    }

    /**
     * Sets how states are compared. By default, their snapshot bytes are compared.
     *
     * <p>Use this if equal states can produce different snapshots, for example because entries are written in hash
     * table order.
     *
     * @param of returns bytes that are equal exactly when the states are equal
     * @return this builder
     */
    public SimulationBuilder<M> digest(Function<M, byte[]> of) {
        this.digest = of;
        return this;
    }

    /**
     * Sets the cluster size. By default, each seed chooses one, usually 3 or 5.
     *
     * @param number the number of peers, 1 to 7
     * @return this builder
     */
    public SimulationBuilder<M> peers(int number) {
        this.peers = number;
        return this;
    }

    /**
     * Sets how many events each run executes with faults enabled. The default is 4,000.
     *
     * <p>The run then heals all faults and continues until the cluster is idle. Unless {@link #faults} is set, about
     * one seed in four targets a rare situation and runs two to four times as many events.
     *
     * @param number the number of events, at least 1
     * @return this builder
     */
    public SimulationBuilder<M> steps(int number) {
        this.steps = number;
        return this;
    }

    /**
     * Sets the snapshot interval. By default, each seed chooses a value from 3 to 120.
     *
     * @param transactions the number of transactions between snapshots
     * @return this builder
     */
    public SimulationBuilder<M> snapshotEvery(int transactions) {
        this.snapshotEvery = transactions;
        return this;
    }

    /**
     * Sets the size limit for the payloads that {@link #requests} generates. The default is 1,024 bytes.
     *
     * @param bytes the maximum payload size, at most 1 MiB
     * @return this builder
     */
    public SimulationBuilder<M> payloadBytesMax(int bytes) {
        this.payloadBytesMax = bytes;
        return this;
    }

    /**
     * Enables exactly the given kinds of fault in every seed. By default, each seed enables about half of all kinds.
     *
     * @param kinds the faults to inject; pass none for runs without faults
     * @return this builder
     */
    public SimulationBuilder<M> faults(Fault... kinds) {
        Set<Fault> chosen = EnumSet.noneOf(Fault.class);
        chosen.addAll(List.of(kinds));
        this.faults = chosen;
        return this;
    }

    /**
     * Sets how many seeds run in parallel. The default is 1. Each state machine instance is used by one thread only.
     *
     * @param number the number of threads, at least 1
     * @return this builder
     */
    public SimulationBuilder<M> threads(int number) {
        this.threads = number;
        return this;
    }

    /**
     * Sets the time limit for shrinking a failed run before the failure is thrown. The default is 20 seconds.
     *
     * @param atMost the time limit; zero disables shrinking
     * @return this builder
     * @throws IllegalArgumentException if {@code atMost} is negative
     */
    public SimulationBuilder<M> shrinkFor(Duration atMost) {
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("shrinkFor(" + atMost + ") must not be negative");
        }
        this.shrinkFor = atMost;
        return this;
    }

    /**
     * Makes {@link Simulation#replay} print every event.
     *
     * @param out the stream to print to
     * @return this builder
     */
    public SimulationBuilder<M> trace(PrintStream out) {
        this.trace = out;
        return this;
    }

    /**
     * Creates the simulation. Do not modify this builder afterwards.
     *
     * @return the simulation
     * @throws IllegalArgumentException if settings are missing or out of range; the message lists all of them
     */
    public Simulation<M> build() {
        List<String> wrong = new ArrayList<>();
        expect(wrong, machine != null, "stateMachine(...) is not set: pass a factory such as MyMachine::new");
        expect(wrong, requests != null, "requests(...) is not set: pass a function that generates a payload");
        expect(wrong, peers >= 0 && peers <= 7, "peers is " + peers + "; it must be from 1 to 7");
        expect(wrong, steps >= 1, "steps is " + steps + "; it must be at least 1");
        expect(wrong, snapshotEvery >= 0, "snapshotEvery is " + snapshotEvery + "; it must be at least 1");
        expect(
                wrong,
                payloadBytesMax >= 0 && payloadBytesMax <= 1 << 20,
                "payloadBytesMax is " + payloadBytesMax + "; it must be from 0 to " + (1 << 20));
        expect(wrong, threads >= 1, "threads is " + threads + "; it must be at least 1");
        if (!wrong.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", wrong));
        }
        return new Simulation<>(this);
    }

    private static void expect(List<String> wrong, boolean holds, String otherwise) {
        if (!holds) {
            wrong.add(otherwise);
        }
    }

    // ---- Used by Simulation

    Plan plan(long seed) {
        return Plan.of(seed).peers(peers).length(steps, Long.MAX_VALUE);
    }

    Setup setup() {
        return new Setup(payloadBytesMax, snapshotEvery, faults, true);
    }

    /**
     * Creates the workload for one run.
     *
     * @param transactions called once for each distinct applied transaction
     */
    MachineWorkload<M> workload(Runnable transactions) {
        Supplier<? extends M> fresh = machine;
        Function<RandomGenerator, byte[]> next = requests;
        if (fresh == null || next == null) {
            throw new IllegalStateException("call build() first");
        }
        return new MachineWorkload<M>(fresh, next, payloadBytesMax, digest, each, atEnd, reorders, transactions);
    }

    int threads() {
        return threads;
    }

    Duration shrinkFor() {
        return shrinkFor;
    }

    @Nullable
    PrintStream trace() {
        return trace;
    }
}
