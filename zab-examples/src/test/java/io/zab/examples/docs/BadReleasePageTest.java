package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Examples of docs/develop/change-a-state-machine.md and docs/operate/bad-release.md. */
@org.junit.jupiter.api.Tag("integration")
class BadReleasePageTest {
    sealed interface Command {
        long amount();
    }

    @Tag(1)
    record Deposit(long amount) implements Command {}

    @Tag(value = 2, since = 2)
    record DepositWithFee(long amount) implements Command {}

    static long credit(Command command) {
        return command instanceof DepositWithFee ? command.amount() * 99 / 100 : command.amount();
    }

    static Command deposit(Mount<Command, ?, ?> account, long amount) {
        return account.activeVersion() >= 2 ? new DepositWithFee(amount) : new Deposit(amount);
    }

    private static final class Account implements TypedStateMachine<Command, Long> {
        private final ToLongFunction<Command> credit;
        private long balance;

        Account(ToLongFunction<Command> credit) {
            this.credit = credit;
        }

        @Override
        public Long apply(Command command, Transaction transaction) {
            if (transaction.zxid().equals(Zxid.parse("7:1234"))) {
                throw new CommandRejectedException("This command never ends");
            }
            balance += credit.applyAsLong(command);
            return balance;
        }

        @Override
        public Snapshot snapshot() {
            long view = balance;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = in.readLong();
        }
    }

    private Supplier<Mount<Command, Long, Account>> release = () -> account(1, Command::amount);

    private static Mount<Command, Long, Account> account(int version, ToLongFunction<Command> credit) {
        return Mount.of(1, "account", version, Codec.records(Command.class), new Account(credit));
    }

    private Mount<Command, Long, Account> install(ZabNodeBuilder builder) {
        var account = release.get();
        builder.mount(account);
        return account;
    }

    private static long pay(Mount<Command, Long, Account> account, long amount) {
        return account.propose(deposit(account, amount)).join();
    }

    @Test
    void changedCommandAltersAnAcknowledgedResultAtARestart() {
        try (var cluster = TestCluster.start(1, this::install)) {
            assertThat(pay(cluster.get(1), 10_000)).isEqualTo(10_000);
            release = () -> account(2, command -> command.amount() * 99 / 100);

            cluster.restart(1);

            assertThat(pay(cluster.get(1), 0)).isEqualTo(9_900);
        }
    }

    @Test
    void newCommandKeepsResultsThroughARolloutAndRestarts() throws Exception {
        try (var cluster = TestCluster.start(3, this::install)) {
            release = () -> account(2, BadReleasePageTest::credit);
            for (int id : cluster.ids()) {
                assertThat(pay(cluster.get(1), 10_000)).isEqualTo(10_000L * id);
                cluster.assertReplicasAgree();
                cluster.restart(id);
                cluster.node(id).awaitReady(Duration.ofMinutes(1));
            }
            cluster.await(() -> cluster.get(1).activeVersion() == 2);
            assertThat(pay(cluster.get(1), 10_000)).isEqualTo(39_900);

            cluster.restart(1);

            assertThat(pay(cluster.get(1), 0)).isEqualTo(39_900);
            cluster.assertReplicasAgree();
        }
    }

    @Test
    void applySeesTheVersionOfItsRecordInAReplayAndInASalvage(@TempDir Path root) {
        Path data = root.resolve("data");
        try (var cluster = TestCluster.start(1, builder -> install(builder.storage(Storage.directory(data))))) {
            pay(cluster.get(1), 10_000);
            release = () -> {
                var self = new AtomicReference<Mount<Command, Long, Account>>();
                self.set(account(2, command -> command.amount() - (self.get().activeVersion() >= 2 ? 100 : 0)));
                return self.get();
            };
            cluster.restart(1);
            cluster.await(() -> cluster.get(1).activeVersion() == 2);
            assertThat(pay(cluster.get(1), 10_000)).isEqualTo(19_900);
            cluster.kill(1);

            Backups.salvage(data, null, List.of(release.get()), root.resolve("backup"));
            cluster.restore(root.resolve("backup"));

            assertThat(cluster.get(1).read(account -> account.balance).join()).isEqualTo(19_900);
        }
    }

    static Mount<Command, Long, Account> checkedAccount(Codec<Command> ownCodec, Account account) {
        return Mount.of(1, "account", 1, Codec.checked(ownCodec), account);
    }

    @Test
    void checkedCodecPassesAReadableCommand() {
        release = () -> checkedAccount(Codec.records(Command.class), new Account(Command::amount));
        try (var cluster = TestCluster.start(1, this::install)) {
            assertThat(pay(cluster.get(1), 10_000)).isEqualTo(10_000);
        }
    }
}
