package io.zab.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The backup example in docs/how-to/recover.md. */
@Timeout(60)
class BackupTest {
    /** Writes a backup that includes every write acknowledged before this call. The node keeps serving. */
    static void backUp(ZabNode node, StateMachine stateMachine, Path file) throws Exception {
        Snapshot view = node.read(stateMachine::snapshot).get();
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            view.writeTo(out);
        }
    }

    @Test
    void backupContainsAllAcknowledgedWrites(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("backup");
        Counter counter = new Counter();
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=a:7400")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1))
                .stateMachine(counter)
                .start()) {
            node.propose(Counter.bytes(40)).get(20, TimeUnit.SECONDS);
            node.propose(Counter.bytes(2)).get(20, TimeUnit.SECONDS);

            backUp(node, counter, file);
        }

        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            assertThat(in.readLong()).isEqualTo(42);
        }
    }
}
