/**
 * A replicated SQLite database. Extend {@link io.zab.sqlite.SqliteStateMachine}, and query it with {@link io.zab.sqlite.Sqlite}.
 *
 * <p>The other classes are internal. {@code OpenDatabase} holds the connections to one folder. {@code Writer} runs each command as a
 * savepoint of one transaction, on the apply thread, and gives it a {@code CommandRun}. Each command finds the connection as a restart would
 * leave it, so its outcome does not depend on where a node commits.
 *
 * <ul>
 *   <li><b>Equal results.</b> All SQL passes the proxies of {@code GuardedConnection}. {@code SqlRules} and {@code Parameters} refuse what
 *       would differ, and {@code LogFunctions} derives time and random values from the log. {@code StatementCache} reuses a
 *       {@code KeptStatement} only after a reset.
 *   <li><b>Equal failures.</b> {@code Failures} separates the errors of all nodes, which reject a command, from those of one, which stop
 *       it. {@code DeferredKeys} checks foreign keys without a commit, and {@code JdbcTransaction} maps a library's transaction to a savepoint.
 *   <li><b>Scripts.</b> {@code Migrations} records each {@code Script} that ran. {@code TrialSchema} compiles pending ones without rows, also
 *       for {@code EarlyUse}.
 *   <li><b>Reads.</b> {@code Readers} lends a {@code Reader} to each query, and to each {@code SourceConnection} of a {@code ReadSource}.
 *       {@code QueryAdmission} delays new ones until {@code WriteAheadLog}, which syncs and bounds the WAL, can reset a large one.
 *   <li><b>Checks.</b> {@code Contents} writes the rows for a scan, {@code WriteHash} feeds the probes, and {@code Integrity} checks the source
 *       of a backup.
 *   <li><b>Files.</b> {@code ExistingFile} moves a file in. {@code OpenFiles} notices that the files were deleted or replaced, and
 *       {@code Connector} then lends the connections that it opened at the start. {@code LastCommit} stops a node whose files were
 *       overwritten in place.
 *   <li><b>Bulk work.</b> {@code PageFlusher} fsyncs the pages that a scan, copy or query has held back in the WAL, on the short-lived thread
 *       {@code zab-sqlite-flush}. {@code OpenQueries} decides when queries need that. If the fsync fails, new queries and all unfinished
 *       scans and copies fail. The next command or commit stops the node, or else the log thread does, which calls
 *       {@code ScannedState.replicaFailure} once per second. {@code SteppedCopy} fsyncs a local copy in steps, on {@code zab-sqlite-copy}.
 * </ul>
 */
@NullMarked
package io.zab.sqlite;

import org.jspecify.annotations.NullMarked;
