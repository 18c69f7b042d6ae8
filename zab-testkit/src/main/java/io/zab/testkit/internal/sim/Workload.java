package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** The state machine that a run replicates, and the requests submitted to it. */
public interface Workload {
    /** The default workload, which writes to registers. */
    Workload REGISTERS = new Workload() {
        @Override
        public Application application(PeerId peer) {
            return new Register();
        }

        @Override
        public byte[] request(RandomGenerator random, int bytesMax) {
            byte[] bytes = new byte[random.nextInt(bytesMax)];
            Arrays.fill(bytes, (byte) bytes.length);
            return bytes;
        }

        @Override
        public void end() {}
    };

    /** Creates an empty state machine for a new process of the peer. */
    Application application(PeerId peer);

    /**
     * Generates the next payload. The simulator prepends an eight-byte request number.
     *
     * @param bytesMax an exclusive upper bound on its length
     */
    byte[] request(RandomGenerator random, int bytesMax);

    /** Called before the first event. */
    default void start(RunControl run) {}

    /** Whether the faults must continue although the planned number of events has run. */
    default boolean needsMoreTime() {
        return false;
    }

    /** Called when the faults have stopped and the cluster has been healed. */
    default void onHealed() {}

    /**
     * Whether the workload's {@link ProcessClient}s have finished. After healing, the run continues until this is true
     * and only then checks liveness. The workload must throw if that takes too long.
     */
    default boolean isSettled() {
        return true;
    }

    /** Called at the end of the run, when the cluster is idle. */
    void end();
}
