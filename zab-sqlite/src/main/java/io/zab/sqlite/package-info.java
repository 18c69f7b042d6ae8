/**
 * A replicated SQLite database. Extend {@link io.zab.sqlite.SqliteStateMachine}, and query it with {@link io.zab.sqlite.Sqlite}.
 *
 * <p>The other classes are internal. {@code OpenDatabase} holds the connections to one folder, and {@code GuardedConnection} puts each that
 * the application gets behind proxies.
 *
 * <ul>
 *   <li>Commands: {@code Writer} owns the transaction, and gives each command a {@code CommandRun}. {@code SqlRules} admits its statements,
 *       {@code LogFunctions} makes them deterministic, and {@code Failures} decides whether an error rejects it or stops the node.
 *   <li>Scripts: {@code Migrations} records them, {@code TrialSchema} compiles them in advance, and {@code Script} runs one.
 *   <li>Reads: {@code Readers} lends a {@code Reader} to each query, and to the {@code SourceConnection}s of a {@code ReadSource}.
 *       {@code QueryAdmission} delays them while the WAL is large.
 *   <li>Files: {@code WriteAheadLog} syncs and bounds the WAL, {@code Contents} writes the rows for a comparison, and {@code ExistingFile}
 *       moves a file in. {@code OpenFiles}, {@code Connector} and {@code LastCommit} deal with files that another program has changed.
 * </ul>
 */
@NullMarked
package io.zab.sqlite;

import org.jspecify.annotations.NullMarked;
