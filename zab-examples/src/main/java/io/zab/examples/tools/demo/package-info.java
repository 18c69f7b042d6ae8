/**
 * The demos: they run nodes as separate processes, kill or pause leaders under load, and verify the results.
 *
 * <pre>
 *   Demo ──starts, kills──▶ DemoCluster ──▶ NodeProcess (one JVM each)
 *     ├──▶ Writer (several per node) ──outcomes──▶ Ledger ──▶ Unknowns (allowed only at killed nodes)
 *     │         └──acknowledged──▶ FailoverWatch   time from SIGKILL to the next acknowledged write
 *     ├──▶ Story     readable timeline of a failover
 *     ├──▶ RecipeDemo ──▶ DemoLock, DemoWorkers, QueueTraffic, Ownerships ──▶ RecipeSummary
 *     └──▶ Verifier  compares the Ledger with all nodes' states ──▶ Verdict ──▶ Summary
 *
 *   HistoryDemo ──starts, pauses, kills──▶ DemoCluster
 *     ├──▶ Absence   pauses or partitions the leader
 *     ├──▶ Traffic ──▶ RecordedClient ──requests, responses──▶ HistoryRecorder (testkit)
 *     └──▶ LinearizabilityChecker, StaleReads ──▶ HistorySummary
 *
 *   WebDemo ──▶ LoopbackGuard, ControlRoutes   the live page and its buttons
 *     ├──▶ ControlledNode ──▶ NodeProcess      actions, and each node's latest report ──▶ ClusterCards
 *     └──▶ LightLoad                           writers, lock holders, workers and a queue
 * </pre>
 *
 * <p>Start at {@link io.zab.examples.tools.demo.Demo}, then {@link io.zab.examples.tools.demo.HistoryDemo}.
 * {@link io.zab.examples.tools.demo.Verifier} is pure, and its tests feed it wrong states to show that it can fail.
 *
 * <p>In the web demo, three clients write up to 100 keys per second in total, and move to another node if theirs fails.
 * Each node also competes for two locks, consumes a queue and runs a worker, with {@code --fast-release}. The demo's
 * own process serves the page, so the page works while any or all nodes are down.
 *
 * <p>The demo can run for hours: the keys, the queue, the page's history and the nodes' log files are bounded, and
 * snapshots bound the data directories. The nodes end with the demo, even if they are paused and the demo is killed.
 * Only a killed demo leaves its {@code zab-demo-*} folder in the temporary directory.
 */
@NullMarked
package io.zab.examples.tools.demo;

import org.jspecify.annotations.NullMarked;
