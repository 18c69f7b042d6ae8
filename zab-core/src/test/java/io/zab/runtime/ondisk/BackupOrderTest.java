package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupOrderTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private record Call(String view, Thread thread) {}

    @Test
    void viewsOfAnApplicationRunInOrderOnOneThread(@TempDir Path root) throws Exception {
        List<Call> calls = new CopyOnWriteArrayList<>();
        Tally state = new Tally() {
            @Override
            public Snapshot integrityCheck() {
                return _ -> calls.add(new Call("check", Thread.currentThread()));
            }
        };
        state.onWrite = () -> calls.add(new Call("snapshot", Thread.currentThread()));
        var mount = Mount.of(1, "tally", 1, Codec.records(TallyCluster.Add.class), state);
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=node1:1")
                .transport(new InMemoryNetwork().transport(1))
                .dynamicMembership()
                .dataDir(root.resolve("data"))
                .mount(mount)
                .start()) {
            mount.propose(new TallyCluster.Add(1), WAIT).get();

            node.admin().backup(root.resolve("1.backup"), WAIT).get();

            Thread thread = calls.get(calls.size() - 1).thread();
            assertThat(calls).containsSubsequence(new Call("snapshot", thread), new Call("check", thread));
        }
    }
}
