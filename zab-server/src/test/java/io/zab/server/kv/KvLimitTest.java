package io.zab.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KvLimitTest {
    private static final Response DONE = Response.json(200, Map.of());

    private final KvStore store = new KvStore();
    private final FakeNode node = new FakeNode(store);
    private long max = 2500;
    private final KvLimit limit = new KvLimit(store, () -> max);

    private int put(String key, int bytes) {
        byte[] value = new byte[bytes];
        return limit.admit(
                        key,
                        value,
                        () -> node.propose(new KvCommand.Put(key, value, new Condition.Always()).encode())
                                .thenApply(_ -> DONE))
                .join()
                .status();
    }

    @Test
    void fullStoreRefusesOnlyGrowth() {
        assertThat(List.of(put("a", 1000), put("b", 1000), put("c", 1000))).containsExactly(200, 200, 507);
        max = 1500;
        assertThat(List.of(put("a", 1000), put("a", 1100), put("a", 1))).containsExactly(200, 507, 200);

        node.propose(new KvCommand.Delete("b", new Condition.Always()).encode()).join();
        assertThat(put("c", 1000)).isEqualTo(200);
    }

    @Test
    void putInFlightCountsUntilItEnds() {
        CompletableFuture<Response> pending = new CompletableFuture<>();
        var _ = limit.admit("a", new byte[2000], () -> pending);
        assertThat(put("b", 1000)).isEqualTo(507);

        pending.cancel(false);
        assertThat(put("b", 1000)).isEqualTo(200);
    }
}
