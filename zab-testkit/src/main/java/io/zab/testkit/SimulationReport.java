package io.zab.testkit;

/**
 * The totals of a set of runs that all passed.
 *
 * @param runs the number of runs
 * @param transactions the number of applied transactions, each counted once regardless of how many peers applied it
 * @param steps the number of events executed
 * @param virtualSeconds the simulated time that elapsed
 */
public record SimulationReport(long runs, long transactions, long steps, double virtualSeconds) {}
