package io.zab.benchmarks.load;

/** Reports that a load ran without a failure, but that no operation completed in the measured time. */
public final class EmptySampleException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    EmptySampleException() {
        super("No operation completed in the measured time. Raise --seconds");
    }
}
