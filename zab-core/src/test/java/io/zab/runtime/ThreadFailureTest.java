package io.zab.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountListener;
import io.zab.NodeListener;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** An error that would silently end a part of a node stops the whole node, and reaches its listener. */
class ThreadFailureTest {
    private final Error error = new OutOfMemoryError("expected by the test");
    private final CompletableFuture<Throwable> reported = new CompletableFuture<>();

    private ZabNode start(MountListener listener) {
        return ZabNode.builder()
                .cluster("guards")
                .id(1)
                .peers("1=localhost:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport())
                .mount(Mount.withListener(
                        300, "sum", 1, Codec.records(MountTest.Command.class), new MountTest.Sum(), listener))
                .listener(new NodeListener() {
                    @Override
                    public void onFatalError(Throwable cause) {
                        reported.complete(cause);
                    }
                })
                .start();
    }

    private void assertStops(ZabNode node) throws Exception {
        assertThat(reported.get(30, SECONDS)).hasRootCause(error);
        assertThat(node.health().live().ok()).isFalse();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Test
    void deathOfTheCallbackThreadStopsTheNode() throws Exception {
        try (ZabNode node = start(new MountListener() {})) {
            node.awaitReady(Duration.ofSeconds(30));

            // No callback of an application can end that thread.
            ((Executor) field(field(node, "threads"), "callbackThread")).execute(() -> {
                throw error;
            });

            assertStops(node);
        }
    }

    @Test
    void mountThatMissesAnEventForLackOfMemoryStopsTheNode() throws Exception {
        try (ZabNode node = start(new MountListener() {
            @Override
            public void onLeading(long epoch) {
                throw error;
            }
        })) {
            assertStops(node);
        }
    }
}
