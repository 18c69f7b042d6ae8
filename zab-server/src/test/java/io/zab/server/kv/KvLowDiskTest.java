package io.zab.server.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StorageLowException;
import io.zab.ZabNode;
import io.zab.http.internal.Waits;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class KvLowDiskTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private static ZabNode start(Path directory, KvStore store, long reserve) {
        return ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .dataDir(directory)
                .diskReserve(reserve)
                .transport(new InMemoryNetwork().transport(1))
                .stateMachine(store)
                .start();
    }

    @Test
    void lowDiskPassesADeleteButNoPut(@TempDir Path directory) throws Exception {
        byte[] put = new KvCommand.Put("a", new byte[1], new Condition.Always()).encode();
        try (ZabNode node = start(directory, new KvStore(), 0)) {
            node.propose(put, WAIT).get();
        }
        KvStore store = new KvStore();
        try (ZabNode node = start(directory, store, Long.MAX_VALUE / 4)) {
            Waits.until(WAIT, 20, () -> "a low disk", () -> node.status().diskLow());

            var deleted = node.propose(new KvCommand.Delete("a", new Condition.Always()).encode(), WAIT);

            assertThat(KvResult.decode(deleted.get().result()).before()).isNotNull();
            assertThatThrownBy(() -> node.propose(put, WAIT).get()).hasCauseInstanceOf(StorageLowException.class);
            assertThat(store.state().get("a")).isNull();
        }
    }
}
