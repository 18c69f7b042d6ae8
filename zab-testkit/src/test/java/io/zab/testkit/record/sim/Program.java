package io.zab.testkit.record.sim;

/** The function of an update. The same state and salt give the same result, so the model can repeat each run. */
interface Program {
    /**
     * Returns all that it has seen, or throws {@link Rejected} with that.
     *
     * @param salt differs for each run, like a clock or a UUID
     */
    String run(Store store, long salt);

    /** How a program fails. */
    final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1;

        Rejected(String seen) {
            super(seen, null, false, false);
        }
    }
}
