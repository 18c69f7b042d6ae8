package example.bank;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.mapper.reflect.ConstructorMapper;

/** Accounts and their transfers, in a replicated SQLite database. A payment's result is its transfer's number. */
final class Bank extends SqliteStateMachine<Command, Long> {
    private static final String SCHEMA = """
            CREATE TABLE accounts (name TEXT PRIMARY KEY, balance INTEGER);
            CREATE TABLE transfers (number INTEGER PRIMARY KEY, payer TEXT, payee TEXT, amount INTEGER, memo TEXT);
            """;

    public record Account(String name, long balance) {}

    public record Transfer(long number, String payer, String payee, long amount, String memo) {}

    Bank() {
        super(Scripts.of(SCHEMA));
    }

    static Mount<Command, Long, Bank> newMount() {
        return Mount.of(1, "bank", 1, Codec.records(Command.class), new Bank()); // id, name, version
    }

    @Override
    protected Long apply(Command command, Connection db, Transaction transaction) {
        Handle sql = Jdbi.open(db); // zab closes the statements when a command or query ends
        return switch (command) {
            case Command.Open open -> open(sql, open);
            case Command.Pay pay -> pay(sql, pay);
        };
    }

    private long open(Handle sql, Command.Open open) {
        require(open.balance() >= 0, "the balance is negative");
        sql.execute("INSERT INTO accounts (name, balance) VALUES (?, ?)", open.account(), open.balance());
        return 0;
    }

    private long pay(Handle sql, Command.Pay pay) {
        require(pay.amount() > 0 && !pay.payer().equals(pay.payee()), "a transfer needs an amount and two accounts");
        add(sql, pay.payer(), -pay.amount());
        add(sql, pay.payee(), pay.amount());
        String insert = "INSERT INTO transfers (payer, payee, amount, memo) VALUES (?, ?, ?, ?) RETURNING number";
        var number = sql.select(insert, pay.payer(), pay.payee(), pay.amount(), pay.memo());
        return number.mapTo(long.class).one();
    }

    private static void add(Handle sql, String name, long amount) {
        String update = "UPDATE accounts SET balance = balance + ? WHERE name = ? AND balance + ? BETWEEN 0 AND ?";
        int changed = sql.execute(update, amount, name, amount, Long.MAX_VALUE);
        require(changed == 1, name + " has no account, or its balance does not allow a change of " + amount);
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new CommandRejectedException(reason); // undoes the whole command
        }
    }

    static Optional<Account> account(Connection db, String name) {
        var rows = Jdbi.open(db).select("SELECT name, balance FROM accounts WHERE name = ?", name);
        return rows.map(ConstructorMapper.of(Account.class)).findOne();
    }

    static List<Transfer> transfersAfter(Connection db, long number) {
        var rows = Jdbi.open(db).select("SELECT * FROM transfers WHERE number > ? ORDER BY number LIMIT 100", number);
        return rows.map(ConstructorMapper.of(Transfer.class)).list();
    }

    static long transferCount(Connection db) {
        var rows = Jdbi.open(db).select("SELECT coalesce(max(number), 0) FROM transfers");
        return rows.mapTo(long.class).one();
    }
}
