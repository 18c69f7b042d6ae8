package io.zab.benchmarks.transactions.workloads;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/** A load that also runs on PostgreSQL and etcd. */
public abstract class PortableWorkload<S extends Record, T> extends Workload<S, T> {
    /** One prepared statement, which is a whole transaction and returns one row. */
    public record Call(String sql, List<Object> parameters) {
        Call(String sql, Object... parameters) {
            this(sql, List.of(parameters));
        }
    }

    PortableWorkload(Class<S> stateType, Class<T> transactionType, int counters) {
        super(stateType, transactionType, counters);
    }

    /**
     * Returns the name of the resource in this package that creates the tables and functions. Each map is a table or a view, whose
     * columns are the components of its key and then of its value.
     */
    public abstract String schema();

    /** Returns what {@link #apply} does, in SQL. */
    public abstract Call call(T transaction);

    /** Returns the result of {@link #apply} from the row of a call. */
    public long result(ResultSet row) throws SQLException {
        return row.getLong(1);
    }

    /** Returns the same load in the layout that suits a key-value store. */
    public abstract KeyValueLayout<?, T> keyValueLayout();
}
