package example.bank;

import example.bank.Row.Account;
import example.bank.Row.Transfer;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The bank as written for zab 0.7.0, without zab-sqlite. It is kept only for {@link RowBankTest}; do not copy it. */
final class RowBank implements TypedOnDiskStateMachine<Command, Long> {
    private Path file;
    private Sql db;
    private long checksum; // the sum of all rows' hashes

    static Mount<Command, Long, RowBank> newMount() {
        return Mount.of(1, "bank", 1, Codec.records(Command.class), new RowBank()); // id, name, version
    }

    @Override
    public byte[] open(Path folder) {
        file = folder.resolve("bank.db");
        db = new Sql(file);
        try {
            db.update("CREATE TABLE IF NOT EXISTS accounts (name TEXT PRIMARY KEY, balance INTEGER)");
            db.update("CREATE TABLE IF NOT EXISTS transfers"
                    + " (number INTEGER PRIMARY KEY, payer TEXT, payee TEXT, amount INTEGER, memo TEXT)");
            db.update("CREATE TABLE IF NOT EXISTS zab AS SELECT NULL AS bookmark, 0 AS checksum");
            db.commit();
            checksum =
                    db.list("SELECT checksum FROM zab", row -> row.getLong(1)).get(0);
            return db.list("SELECT bookmark FROM zab", row -> row.getBytes(1)).get(0); // null if it is new
        } catch (RuntimeException e) {
            db.close(); // zab closes only what has opened
            throw e;
        }
    }

    @Override
    public void commit(byte[] bookmark) {
        db.update("UPDATE zab SET bookmark = ?, checksum = ?", bookmark, checksum);
        db.commit(); // stores the commands' changes and the bookmark, or neither
    }

    @Override
    public void sync() {} // with synchronous=FULL, each commit is already durable

    @Override
    public void close() {
        db.close();
    }

    @Override
    public Long apply(Command command, Transaction transaction) {
        return switch (command) {
            case Command.Open open -> open(open);
            case Command.Pay pay -> pay(pay);
        };
    }

    private long open(Command.Open open) {
        if (open.balance() < 0 || account(open.account()).isPresent()) {
            return -1L;
        }
        insert(new Account(open.account(), open.balance()));
        return 0L;
    }

    private long pay(Command.Pay pay) {
        Account payer = account(pay.payer()).orElse(null);
        Account payee = account(pay.payee()).orElse(null);
        if (payer == null || payee == null || payer.equals(payee)) {
            return -1L;
        } else if (pay.amount() <= 0 || pay.amount() > Math.min(payer.balance(), Long.MAX_VALUE - payee.balance())) {
            return -1L;
        }
        add(payer, -pay.amount());
        add(payee, pay.amount());
        long number = transferCount() + 1;
        insert(new Transfer(number, pay.payer(), pay.payee(), pay.amount(), pay.memo()));
        return number;
    }

    private void add(Account before, long amount) {
        Account after = new Account(before.name(), before.balance() + amount);
        db.update("UPDATE accounts SET balance = ? WHERE name = ?", after.balance(), after.name());
        checksum += Row.hash(after) - Row.hash(before);
    }

    private void insert(Row row) {
        switch (row) {
            case Account a -> db.update("INSERT INTO accounts VALUES (?, ?)", a.name(), a.balance());
            case Transfer t -> {
                String sql = "INSERT INTO transfers VALUES (?, ?, ?, ?, ?)";
                db.update(sql, t.number(), t.payer(), t.payee(), t.amount(), t.memo());
            }
        }
        checksum += Row.hash(row);
    }

    @Override
    public Snapshot snapshot() {
        Sql view = new Sql(file);
        view.list("SELECT 1 FROM zab", _ -> 1); // the first read fixes what this connection sees
        return out -> {
            try (view) {
                Sql.Sink<Row> write = row -> {
                    out.writeBoolean(true);
                    Row.CODEC.write(row, out);
                };
                view.forEach("SELECT * FROM accounts ORDER BY name", Account::of, write);
                view.forEach("SELECT * FROM transfers ORDER BY number", Transfer::of, write);
                out.writeBoolean(false);
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        for (long rows = 1; in.readBoolean(); rows++) { // the database is new and open
            insert(Row.CODEC.read(in));
            if (rows % 10_000 == 0) {
                db.commit(); // a restore may commit in steps, which keeps SQLite's own log small
            }
        }
    }

    @Override
    public StateDigest replicaDigest() {
        long copy = checksum;
        return StateDigest.of(1, out -> out.writeLong(copy));
    }

    Optional<Account> account(String name) {
        return db.list("SELECT * FROM accounts WHERE name = ?", Account::of, name).stream()
                .findFirst();
    }

    List<Transfer> transfersAfter(long number) {
        return db.list("SELECT * FROM transfers WHERE number > ? ORDER BY number LIMIT 100", Transfer::of, number);
    }

    long transferCount() {
        return db.list("SELECT max(number) FROM transfers", row -> row.getLong(1))
                .get(0);
    }
}
