package io.zab.examples.tools.demo;

import java.time.Instant;

/**
 * An interval on the host's clock in which a node, or its client, had a valid hold.
 *
 * @param resource the lock or work item
 * @param node the node that had the hold
 * @param token the fencing token
 * @param from the start
 * @param until the end, or the time of the observation if the hold has not ended
 */
record Ownership(String resource, int node, long token, Instant from, Instant until) {}
