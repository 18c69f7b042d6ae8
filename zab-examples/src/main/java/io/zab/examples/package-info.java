/**
 * The example program: a replicated key-value store, with commands to try, verify and benchmark the library.
 *
 * <pre>
 *   Main ──▶ demo      kills or pauses leaders and verifies the result  (io.zab.examples.demo)
 *        ──▶ node      runs one node with its HTTP server               (io.zab.examples.kv)
 *        ──▶ put, get, delete, status                                   HTTP clients of a node
 *        ──▶ lock, queue, config, work                                  HTTP clients of io.zab.examples.recipes
 *        ──▶ verify    inspects a stopped node's data directory
 *        ──▶ bench     benchmarks three nodes in this process           (io.zab.examples.bench)
 *        ──▶ simulate  runs the testkit's simulator over many seeds     (io.zab.examples.simulate)
 * </pre>
 *
 * <p>Start at {@link io.zab.examples.Main}. This package holds only the commands: their options, output and exit
 * status. Unlike the library, it may print, exit and configure logging.
 */
@NullMarked
package io.zab.examples;

import org.jspecify.annotations.NullMarked;
