package io.zab.sqlite;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.ZabNodeBuilder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Runs any SQL as a command, and returns its rows as text. */
class SqlMachine extends SqliteStateMachine<SqlMachine.Run, String> {
    static final String REJECTED = "rejected: ";
    static final Codec<Run> CODEC = Codec.records(Run.class);

    record Run(String sql) {}

    SqlMachine(Scripts scripts) {
        super(scripts);
    }

    @SuppressWarnings("deprecation")
    SqlMachine(String... scripts) {
        super(List.of(scripts));
    }

    static Mount<Run, String, SqlMachine> mount(String... scripts) {
        return Mount.of(1, "sql", scripts.length, CODEC, new SqlMachine(scripts));
    }

    static Mount<Run, String, SqlMachine> addTo(ZabNodeBuilder builder, String... scripts) {
        var mount = mount(scripts);
        builder.mount(mount);
        return mount;
    }

    @Override
    protected String apply(Run run, Connection db, Transaction transaction) throws SQLException {
        return execute(db, run.sql());
    }

    @Override
    protected String rejected(Run run, SQLException cause) {
        return REJECTED + cause.getMessage();
    }

    /** Returns the rows of all statements, such as {@code 1|a 2|b}. */
    static String execute(Connection db, String sql) throws SQLException {
        List<String> lines = new ArrayList<>();
        for (SqlText each : SqlText.of(sql).statements()) {
            // Each text takes one of two paths, and only the second keeps its statement.
            try (Statement statement =
                    each.sql().hashCode() % 3 == 0 ? db.createStatement() : db.prepareStatement(each.sql())) {
                ResultSet rows = (statement instanceof PreparedStatement prepared
                                ? prepared.execute()
                                : statement.execute(each.sql()))
                        ? statement.getResultSet()
                        : null;
                while (rows != null && rows.next()) {
                    List<String> values = new ArrayList<>();
                    for (int i = rows.getMetaData().getColumnCount(); i > 0; i--) {
                        values.add(0, rows.getString(i));
                    }
                    lines.add(String.join("|", values));
                }
            }
        }
        return String.join(" ", lines);
    }

    static Connection plain(Path file) throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
    }
}
