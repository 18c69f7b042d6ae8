package example.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.sqlite.Sqlite;
import io.zab.testkit.Simulation;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class BankTest {
    @TempDir
    Path folder;

    static Mount<Command, Long, Bank> addBank(ZabNodeBuilder builder) {
        var bank = Bank.newMount();
        builder.mount(bank);
        return bank;
    }

    @Test
    @ZabCluster(factory = "addBank")
    void transferSurvivesARestartARestoreAndACrash(TestCluster<Mount<Command, Long, Bank>> cluster) throws Exception {
        cluster.get(1).propose(new Command.Open("alice", 100)).get();
        cluster.get(1).propose(new Command.Open("bob", 0)).get();
        cluster.get(2).propose(new Command.Pay("alice", "bob", 30, "rent")).get();
        cluster.assertStateSurvivesCrash();

        cluster.restart(2);

        assertEquals(1, Sqlite.query(cluster.get(2), Bank::transferCount).get());
        cluster.assertReplicasAgree();
        cluster.assertStateSurvivesRestore();
    }

    @Test
    void replicasAgreeUnderFaults() {
        Simulation.typed(Codec.records(Command.class), Bank::new)
                .commands(random -> random.nextInt(4) == 0
                        ? new Command.Open("a" + random.nextInt(5), 100)
                        : new Command.Pay("a" + random.nextInt(5), "a" + random.nextInt(5), random.nextInt(50), "memo"))
                .build()
                .run(1); // each seed opens many real databases
    }

    private static void payRent(Mount<Command, Long, Bank> bank) throws Exception {
        bank.propose(new Command.Open("alice", 100)).get();
        bank.propose(new Command.Open("bob", 0)).get();
        assertEquals(
                1, bank.propose(new Command.Pay("alice", "bob", 30, "rent")).get());
    }

    private static long balance(Mount<Command, Long, Bank> bank, String name) throws Exception {
        return Sqlite.query(bank, db -> Bank.account(db, name))
                .get()
                .orElseThrow()
                .balance();
    }

    @Test
    void rejectedCommandChangesNothing() throws Exception {
        var bank = Bank.newMount();
        try (Zab _ = Zab.inMemory(builder -> builder.mount(bank))) {
            payRent(bank);
            bank.propose(new Command.Open("rich", Long.MAX_VALUE)).get();

            for (Command wrong : List.of(
                    new Command.Open("alice", 5),
                    new Command.Pay("alice", "bob", 71, "too much"),
                    new Command.Pay("alice", "bob", -1, "negative"),
                    new Command.Pay("alice", "rich", 1, "overflow"),
                    new Command.Pay("alice", "alice", 1, "one account"),
                    new Command.Pay("alice", "carol", 1, "no account"))) {
                var failure = assertThrows(ExecutionException.class, bank.propose(wrong)::get);
                assertInstanceOf(CommandRejectedException.class, failure.getCause());
            }

            assertEquals(70, balance(bank, "alice"));
            assertEquals(
                    List.of(new Bank.Transfer(1, "alice", "bob", 30, "rent")),
                    Sqlite.query(bank, db -> Bank.transfersAfter(db, 0)).get());
        }
    }

    @Test
    void restartRepeatsNoTransfer() throws Exception {
        var first = Bank.newMount();
        try (Zab zab = Zab.standalone(folder, builder -> builder.mount(first))) {
            payRent(first);
            zab.node().admin().takeSnapshot(Duration.ofMinutes(1)).get();
            first.propose(new Command.Pay("alice", "bob", 5, "tea")).get();
        }

        var second = Bank.newMount();
        try (Zab _ = Zab.standalone(folder, builder -> builder.mount(second))) {
            assertEquals(35, balance(second, "bob"));
        }
    }

    @Test
    void salvageOfAStoppedNodeHoldsTheDatabase() throws Exception {
        Path dataDir = folder.resolve("data");
        Path backup = folder.resolve("bank.backup");
        var bank = Bank.newMount();
        try (Zab zab = Zab.standalone(dataDir, builder -> builder.mount(bank))) {
            payRent(bank);
            zab.node().admin().takeSnapshot(Duration.ofMinutes(1)).get();
        }

        var mounts = List.of(Bank.newMount(), Coordination.create().mount()); // new instances
        Backups.salvage(dataDir, null, mounts, backup);

        Bank loaded = new Bank();
        Backups.load(backup, Mount.of(1, "bank", 1, Codec.records(Command.class), loaded));
        assertEquals(
                30,
                Sqlite.read(loaded, db -> Bank.account(db, "bob")).orElseThrow().balance());
        loaded.close();
    }
}
