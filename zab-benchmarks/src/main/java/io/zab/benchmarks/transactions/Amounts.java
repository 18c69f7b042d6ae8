package io.zab.benchmarks.transactions;

/** @param scale the factor of each workload's initial data */
record Amounts(int scale, int callersPerNode) {}
