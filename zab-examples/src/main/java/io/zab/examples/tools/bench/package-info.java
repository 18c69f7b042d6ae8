/**
 * Measures the throughput and latency of a three-node cluster.
 *
 * <pre>
 *   Bench ──▶ DiskProbe       measures fdatasync latency before the run
 *     └─────▶ ClosedLoop ──requests──▶ BenchCluster (three nodes in this process, real sockets and files)
 * </pre>
 *
 * <p>Start at {@link io.zab.examples.tools.bench.Bench}. Compare only figures taken on the same machine at about the
 * same time.
 */
@NullMarked
package io.zab.examples.tools.bench;

import org.jspecify.annotations.NullMarked;
