package example.bank;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Accounts and their transfers, in a replicated SQLite database. */
final class Bank extends SqliteStateMachine<Command, Result> {
    private static final String SCHEMA = """
            CREATE TABLE accounts (name TEXT PRIMARY KEY, balance INTEGER);
            CREATE TABLE transfers (number INTEGER PRIMARY KEY, payer TEXT, payee TEXT, amount INTEGER, memo TEXT);
            """;

    record Account(String name, long balance) {}

    record Transfer(long number, String payer, String payee, long amount, String memo) {}

    Bank() {
        super(List.of(SCHEMA));
    }

    static Mount<Command, Result, Bank> newMount() {
        return Mount.of(1, "bank", 1, Codec.records(Command.class), new Bank()); // id, name, version
    }

    @Override
    protected Result apply(Command command, Connection db, Transaction transaction) throws SQLException {
        if (command instanceof Command.Open open) {
            require(open.balance() >= 0, "the balance is negative");
            prepare(db, "INSERT INTO accounts (name, balance) VALUES (?, ?)", open.account(), open.balance())
                    .execute();
            return new Result.Opened();
        }
        Command.Pay pay = (Command.Pay) command;
        require(pay.amount() > 0 && !pay.payer().equals(pay.payee()), "a transfer needs an amount and two accounts");
        add(db, pay.payer(), -pay.amount());
        add(db, pay.payee(), pay.amount());
        String sql = "INSERT INTO transfers (payer, payee, amount, memo) VALUES (?, ?, ?, ?) RETURNING number";
        var insert = prepare(db, sql, pay.payer(), pay.payee(), pay.amount(), pay.memo());
        return new Result.Paid(insert.executeQuery().getLong(1));
    }

    private static void add(Connection db, String name, long amount) throws SQLException {
        String sql = "UPDATE accounts SET balance = balance + ?1 WHERE name = ?2 AND balance + ?1 BETWEEN 0 AND ?3";
        int changed = prepare(db, sql, amount, name, Long.MAX_VALUE).executeUpdate();
        require(changed == 1, name + " has no account, or its balance does not allow a change of " + amount);
    }

    private static void require(boolean condition, String reason) throws SQLException {
        if (!condition) {
            throw new SQLException(reason); // undoes the whole command
        }
    }

    @Override
    protected Result rejected(Command command, SQLException cause) {
        return new Result.Rejected(cause.getMessage());
    }

    static Optional<Account> account(Connection db, String name) throws SQLException {
        ResultSet row =
                prepare(db, "SELECT balance FROM accounts WHERE name = ?", name).executeQuery();
        return row.next() ? Optional.of(new Account(name, row.getLong(1))) : Optional.empty();
    }

    static List<Transfer> transfersAfter(Connection db, long number) throws SQLException {
        String sql = "SELECT number, payer, payee, amount, memo FROM transfers WHERE number > ? ORDER BY 1 LIMIT 100";
        List<Transfer> found = new ArrayList<>();
        for (ResultSet row = prepare(db, sql, number).executeQuery(); row.next(); ) {
            found.add(
                    new Transfer(row.getLong(1), row.getString(2), row.getString(3), row.getLong(4), row.getString(5)));
        }
        return found;
    }

    static long transferCount(Connection db) throws SQLException {
        return prepare(db, "SELECT max(number) FROM transfers").executeQuery().getLong(1);
    }

    /** zab closes the statement when the command or query ends. */
    private static PreparedStatement prepare(Connection db, String sql, Object... values) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }
}
