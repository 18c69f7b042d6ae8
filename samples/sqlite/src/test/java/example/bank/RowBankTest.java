package example.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.zab.Backups;
import io.zab.ZabException;
import io.zab.embedded.Zab;
import io.zab.sqlite.Sqlite;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RowBankTest {
    @Test
    void stateMachineOfZab070KeepsWorkingAndItsDataMovesToTheModule(@TempDir Path folder) throws Exception {
        Path oldDir = folder.resolve("old");
        for (int start = 1; start <= 2; start++) {
            var old = RowBank.newMount();
            try (Zab zab = Zab.standalone(oldDir, builder -> builder.mount(old))) {
                old.propose(new Command.Open("alice", 100)).get();
                old.propose(new Command.Open("bob", 0)).get();
                assertEquals(
                        start,
                        old.propose(new Command.Pay("alice", "bob", 30, "rent")).get());
                zab.node().admin().takeSnapshot(Duration.ofMinutes(1)).get();
                old.read(RowBank::transferCount).get(); // this node's file now has every write
            }
        }
        assertThrows(ZabException.class, () -> Zab.standalone(oldDir, BankTest::addBank));

        Path backup = folder.resolve("bank.backup");
        try (Stream<Path> files = Files.walk(oldDir.resolve("state"))) {
            Path file = files.filter(each -> each.endsWith("bank.db")).findAny().orElseThrow();
            Backups.create(Bank.newMount(), Sqlite.file(file), backup);
        }

        try (var cluster = TestCluster.start(3, BankTest::addBank)) {
            cluster.restore(backup);
            assertEquals(
                    3,
                    cluster.get(2)
                            .propose(new Command.Pay("bob", "alice", 60, "refund"))
                            .get());
            cluster.assertReplicasAgree();
        }
    }
}
