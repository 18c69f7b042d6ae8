package io.zab.sqlite;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Gives a command the low bits of an integer that does not fit the type that it asks for. Drivers since 3.55 throw instead, but a command
 * must have the same result on every node and in every replay.
 */
final class NarrowIntegers {
    private NarrowIntegers() {}

    /** Behaves like {@link Method#invoke}. */
    static @Nullable Object call(ResultSet rows, Method method, Object[] args) throws ReflectiveOperationException {
        Object narrow;
        try {
            narrow = read(rows, method.getName(), args);
        } catch (Throwable t) {
            throw new InvocationTargetException(t);
        }
        return narrow != null ? narrow : method.invoke(rows, args);
    }

    /** Returns null if the driver must answer. */
    private static @Nullable Object read(ResultSet rows, String method, Object[] args) throws SQLException {
        return switch (method) {
            case "getInt" -> readInt(rows, args[0]);
            case "getShort" -> (short) readInt(rows, args[0]);
            case "getByte" -> (byte) readInt(rows, args[0]);
            case "getBoolean" -> readInt(rows, args[0]) != 0;
            case "getObject" -> args.length == 2 ? readObject(rows, args[0], args[1]) : null;
            default -> null;
        };
    }

    private static @Nullable Object readObject(ResultSet rows, Object column, Object type) throws SQLException {
        if (Boolean.class.equals(type)) {
            return readInt(rows, column) != 0;
        }
        // The driver refuses NULL, text and blobs as an Integer.
        return Integer.class.equals(type) && rows.getObject(indexOf(rows, column)) instanceof Number
                ? (Object) readInt(rows, column)
                : null;
    }

    private static int readInt(ResultSet rows, Object column) throws SQLException {
        return (int) rows.getLong(indexOf(rows, column));
    }

    private static int indexOf(ResultSet rows, Object column) throws SQLException {
        return column instanceof Integer index ? index : rows.findColumn((String) column);
    }
}
