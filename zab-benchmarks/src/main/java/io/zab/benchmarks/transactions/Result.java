package io.zab.benchmarks.transactions;

/**
 * One measurement.
 *
 * @param transactions all that completed, including those outside the measured time
 * @param runs how often those began
 */
record Result(double perSecond, double p99Millis, long transactions, long runs) {
    static final Result NONE = new Result(0, 0, 0, 0);

    /** Adds another node's result. The p99 is that of the worse node. */
    Result plus(Result other) {
        return new Result(
                perSecond + other.perSecond,
                Math.max(p99Millis, other.p99Millis),
                transactions + other.transactions,
                runs + other.runs);
    }

    double runsPerTransaction() {
        return (double) runs / Math.max(1, transactions);
    }
}
