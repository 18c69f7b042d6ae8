/** A replicated SQLite database. Start with {@link io.zab.sqlite.SqliteStateMachine}. */
module io.zab.sqlite {
    requires transitive io.zab;
    requires transitive java.sql;
    requires org.slf4j;
    requires org.xerial.sqlitejdbc;
    requires static org.jspecify;

    exports io.zab.sqlite;
}
