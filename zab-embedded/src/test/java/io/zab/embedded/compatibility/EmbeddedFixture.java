package io.zab.embedded.compatibility;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.embedded.internal.backup.BackupPlan;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The state machine that writes and reads the embedded fixtures: an account, whose snapshot is a record.
 *
 * <p>This class is also compiled against the baseline release. Its names and records are stored in the fixtures and must
 * not change.
 */
final class EmbeddedFixture implements TypedStateMachine<Long, Long> {
    /** The data directory. Its snapshot follows the deposit of 20, and its log ends with that of 300. */
    static final String NODE = "node";

    static final String CLUSTER = "fixture";
    static final String PEERS = "1=a:7400";
    static final long LIMIT = 5000;
    static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Codec<Account> STATE = Codec.records(Account.class);

    record Account(long balance, long limit) {}

    private final Mount<Long, Long, EmbeddedFixture> mount = Mount.of(1, "account", 1, Codec.longs(), this);
    private Account account = new Account(0, LIMIT);

    /** The folder has one scheduled backup, which follows the deposit of 20. */
    static BackupPlan backups(Path root) {
        return new BackupPlan(root.resolve("backups"), Duration.ofHours(1), 1);
    }

    ZabNode start(Path dataDir) {
        return ZabNode.builder()
                .cluster(CLUSTER)
                .id(1)
                .peers(PEERS)
                .transport(new InMemoryNetwork().transport(1))
                .dataDir(dataDir)
                .segmentBytes(64 * 1024)
                .proposeTimeout(DEADLINE)
                .mount(mount)
                .start();
    }

    Account deposit(long amount) {
        mount.propose(amount).join();
        return mount.read(state -> state.account, DEADLINE).join();
    }

    @Override
    public Long apply(Long amount, Transaction transaction) {
        account = new Account(account.balance() + amount, account.limit());
        return account.balance();
    }

    @Override
    public Snapshot snapshot() {
        Account copy = account;
        return out -> STATE.write(copy, out);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        account = STATE.read(in);
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.ofSnapshot(1);
    }
}
