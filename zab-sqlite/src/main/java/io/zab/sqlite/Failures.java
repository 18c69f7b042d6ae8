package io.zab.sqlite;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;

/** Separates the errors that are equal on all nodes from those of one node. */
final class Failures {
    private static final int CAUSES_MAX = 100;
    private static final int SQLITE_RANGE = 25;

    /** The writer holds the write lock, so BUSY and LOCKED only report a conflict among a command's own statements. */
    private static final Set<Integer> EQUAL_ON_ALL_NODES = Set.of(
            Codes.SQLITE_ERROR,
            Codes.SQLITE_ABORT,
            Codes.SQLITE_BUSY,
            Codes.SQLITE_LOCKED,
            Codes.SQLITE_TOOBIG,
            Codes.SQLITE_CONSTRAINT,
            Codes.SQLITE_MISMATCH,
            Codes.SQLITE_MISUSE,
            SQLITE_RANGE);

    private Failures() {}

    static boolean isLocal(Throwable failure) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLiteException sqlite
                        ? !EQUAL_ON_ALL_NODES.contains(sqlite.getErrorCode())
                        : cause instanceof Error || "Out of memory".equals(cause.getMessage()));
    }

    static boolean has(Throwable failure, SQLiteErrorCode code) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLiteException sqlite && sqlite.getResultCode() == code);
    }

    /** Returns the exception that a library may have wrapped. */
    static @Nullable SQLException unwrap(Throwable failure) {
        return (SQLException) causes(failure)
                .filter(SQLException.class::isInstance)
                .findFirst()
                .orElse(null);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }
}
