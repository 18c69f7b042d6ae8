/** A replicated SQLite database. Extend {@link io.zab.sqlite.SqliteStateMachine}, and query it with {@link io.zab.sqlite.Sqlite}. */
@NullMarked
package io.zab.sqlite;

import org.jspecify.annotations.NullMarked;
