package io.zab.testkit.internal.sim;

/**
 * One injected fault, which has its own random source.
 *
 * @param id stable across runs of a seed: {@code t7} is the seventh timed fault, and {@code p2.3.5} targets the fifth
 *     failover step of the third process of peer 2
 * @param what a description of the fault
 */
public record Decision(String id, String what) {}
