package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests requests to a node that waits for the comparison after its start (rule C6). */
@Tag("integration")
class UncheckedNodeTest {
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, Storage> disks = new HashMap<>();
    private final Map<Integer, ZabNode> nodes = new HashMap<>();
    private CompletableFuture<Boolean> mayHash = CompletableFuture.completedFuture(true);

    private record Echo(CompletableFuture<Boolean> mayHash) implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, out -> out.writeBoolean(mayHash.join()));
        }
    }

    private Mount<Long, Long, Echo> start(int id, int version) {
        var mount = Mount.of(1, "echo", version, Codec.longs(), new Echo(mayHash));
        nodes.put(
                id,
                ZabNode.builder()
                        .id(id)
                        .peers(BackupNodes.THREE)
                        .holdUpgrades(true)
                        .storage(disks.computeIfAbsent(id, _ -> Storage.inMemory()))
                        .transport(network.transport(id))
                        .mount(mount)
                        .start());
        return mount;
    }

    @AfterEach
    void closeAll() {
        mayHash.complete(true);
        nodes.values().forEach(ZabNode::close);
    }

    @Test
    void commandOfTheActiveVersionWaitsAlthoughAnUpgradeIsHeldBack() {
        start(1, 1);
        start(2, 1);
        start(3, 1).propose(1L, LONG).join();
        nodes.get(3).close();
        mayHash = new CompletableFuture<>();
        var upgraded = start(3, 2);
        await("the hold", () -> nodes.get(3).admin().pendingUpgrade().toString().contains("held back"));

        var waiting = upgraded.propose(2L, LONG);
        assertThatThrownBy(upgraded.propose(3L, Duration.ofMillis(50))::join).hasMessageContaining("is not ready");
        mayHash.complete(true);

        assertThat(waiting.join()).isEqualTo(2);
    }
}
