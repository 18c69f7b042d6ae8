package io.zab.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.kv.Condition;
import io.zab.server.kv.KvCommand;
import io.zab.testkit.cluster.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class KvStoreTest {
    @Test
    void deprecatedStoreAppliesTheServersCommandsAndRestoresItsSnapshot() throws Exception {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (TestCluster<KvStore> cluster = TestCluster.start(1, KvStore::new)) {
            cluster.node(1)
                    .propose(new KvCommand.Put("a", new byte[] {7}, new Condition.Always()).encode())
                    .get();
            cluster.get(1).snapshot().writeTo(new DataOutputStream(snapshot));
        }

        KvStore restored = new KvStore();
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())));

        assertThat(restored.state().get("a").value()).containsExactly(7);
    }
}
