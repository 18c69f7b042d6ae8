package io.zab.sqlite;

import java.sql.SQLException;
import org.sqlite.Collation;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Detects a violated deferred foreign key without a commit and without scanning the application's tables.
 *
 * <p>SQLite counts such violations, but the driver does not expose the count. When a parent row is inserted, SQLite looks for its orphans only
 * if the count is not zero. So this class inserts a parent into a temporary table, and sees whether the key's collation is called.
 */
final class DeferredKeys extends Collation {
    private final Database db;
    private boolean compared;

    DeferredKeys(Database db) throws SQLException {
        this.db = db;
        Collation.create(db.connection, "zab_local_probe", this);
    }

    /** Foreign keys must be off. */
    void createTables() throws SQLException {
        db.execute("""
                CREATE TEMP TABLE zab_local_parent (name TEXT COLLATE zab_local_probe PRIMARY KEY) WITHOUT ROWID;
                CREATE TEMP TABLE zab_local_child (name TEXT REFERENCES zab_local_parent (name) DEFERRABLE INITIALLY DEFERRED);
                INSERT INTO zab_local_child VALUES ('orphan')""");
    }

    static SQLException violation(String detail) {
        SQLiteErrorCode code = SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY;
        return new SQLiteException(code + " (FOREIGN KEY constraint failed)" + detail, code);
    }

    void check() throws SQLException {
        compared = false;
        db.update("INSERT INTO zab_local_parent VALUES ('parent')");
        boolean violated = compared;
        db.update("DELETE FROM zab_local_parent");
        if (violated) {
            throw violation("");
        }
    }

    @Override
    protected int xCompare(String one, String other) {
        compared = true;
        return one.compareTo(other);
    }
}
