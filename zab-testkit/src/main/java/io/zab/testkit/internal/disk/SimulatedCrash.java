package io.zab.testkit.internal.disk;

/**
 * Ends a simulated process in the middle of a disk operation. It is an {@link Error} so that the code under test does
 * not handle it as an I/O failure.
 */
public final class SimulatedCrash extends Error {
    private static final long serialVersionUID = 1;

    SimulatedCrash(String where) {
        super(where, null, false, false);
    }
}
