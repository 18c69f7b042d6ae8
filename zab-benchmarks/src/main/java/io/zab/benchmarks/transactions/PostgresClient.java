package io.zab.benchmarks.transactions;

import io.zab.benchmarks.transactions.workloads.PortableWorkload;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.postgresql.PGConnection;

/** Runs a workload in a schema of its own. Each transaction is one prepared call, which is repeated at once after a conflict. */
final class PostgresClient<S extends Record, T> implements Client<S, T> {
    /** A serialization failure, a deadlock, and a key that a concurrent transaction has inserted. */
    private static final Set<String> CONFLICTS = Set.of("40001", "40P01", "23505");

    private record Link(Connection connection, Map<String, PreparedStatement> statements) {
        PreparedStatement prepare(String sql) throws SQLException {
            PreparedStatement statement = statements.get(sql);
            if (statement == null) {
                statement = connection.prepareStatement(sql);
                statements.put(sql, statement);
            }
            return statement;
        }
    }

    private final String schema;
    private final PortableWorkload<S, T> workload;
    private final Connection admin;
    private final List<Link> writers = new ArrayList<>();

    /** PostgreSQL tracks and aborts fewer transactions if it knows from their start that they only read. */
    private final List<Link> readers = new ArrayList<>();

    private final LongAdder runs = new LongAdder();

    PostgresClient(PostgresStore store, String schema, PortableWorkload<S, T> workload, int callers) throws Exception {
        this.schema = schema;
        this.workload = workload;
        String options = "-c search_path=" + schema;
        admin = store.connect(options);
        try (InputStream script =
                Objects.requireNonNull(PortableWorkload.class.getResourceAsStream(workload.schema()))) {
            administer("CREATE SCHEMA " + schema + ";\n" + new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        S initial = workload.initial();
        for (Table table : Table.of(workload.stateType())) {
            if (!isView(table)) {
                fill(table, table.in(initial));
                administer("REINDEX TABLE " + nameOf(table)); // Only this gives every page its fill factor.
                administer("VACUUM (FREEZE, ANALYZE) " + nameOf(table));
            }
        }
        for (int caller = 0; caller < callers; caller++) {
            writers.add(new Link(store.connect(options), new HashMap<>()));
            readers.add(new Link(store.connect(options + " -c default_transaction_read_only=on"), new HashMap<>()));
        }
    }

    private static String nameOf(Table table) {
        return table.name().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
    }

    private void administer(String sql) throws SQLException {
        try (Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    private boolean isView(Table table) throws SQLException {
        try (ResultSet views = admin.getMetaData().getTables(null, schema, nameOf(table), new String[] {"VIEW"})) {
            return views.next();
        }
    }

    /** The workloads' texts have no character that COPY would need to have escaped. */
    private void fill(Table table, Map<Object, Object> entries) throws SQLException, IOException {
        StringBuilder rows = new StringBuilder();
        entries.forEach((key, value) -> {
            append(rows, table.key(), key);
            append(rows, table.value(), value);
            rows.setCharAt(rows.length() - 1, '\n');
        });
        admin.unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY " + nameOf(table) + " FROM STDIN", new StringReader(rows.toString()));
    }

    private static void append(StringBuilder rows, Columns columns, Object value) {
        for (int column = 0; column < columns.count(); column++) {
            rows.append(columns.get(value, column)).append('\t');
        }
    }

    @Override
    public long execute(int caller, T transaction) throws SQLException {
        PortableWorkload.Call call = workload.call(transaction);
        PreparedStatement statement = (workload.isReadOnly(transaction) ? readers : writers)
                .get(caller)
                .prepare(call.sql());
        for (int i = 0; i < call.parameters().size(); i++) {
            statement.setObject(i + 1, call.parameters().get(i));
        }
        while (true) {
            runs.increment();
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new IllegalStateException(call.sql() + " has returned no row");
                }
                return workload.result(row);
            } catch (SQLException e) {
                if (!CONFLICTS.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
            }
        }
    }

    @Override
    public long runs() {
        return runs.sum();
    }

    @Override
    public S state() throws SQLException {
        S state = workload.empty();
        for (Table table : Table.of(workload.stateType())) {
            try (Statement statement = admin.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT * FROM " + nameOf(table))) {
                while (rows.next()) {
                    table.in(state)
                            .put(
                                    read(rows, 1, table.key()),
                                    read(rows, 1 + table.key().count(), table.value()));
                }
            }
        }
        return state;
    }

    private static Object read(ResultSet row, int first, Columns columns) throws SQLException {
        Object[] values = new Object[columns.count()];
        for (int column = 0; column < values.length; column++) {
            values[column] = row.getObject(first + column);
        }
        return columns.join(values);
    }

    /** Drops the tables, so that no vacuum of them falls into another load. The checkpoint lets the next load reuse the log's files. */
    @Override
    public void close() throws SQLException {
        try (admin) {
            for (int caller = 0; caller < writers.size(); caller++) {
                writers.get(caller).connection.close();
                readers.get(caller).connection.close();
            }
            administer("DROP SCHEMA " + schema + " CASCADE");
            administer("CHECKPOINT");
        }
    }
}
