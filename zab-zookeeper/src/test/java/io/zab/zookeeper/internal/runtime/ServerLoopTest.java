package io.zab.zookeeper.internal.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeListener;
import io.zab.Storage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ServerLoopTest {
    private final CompletableFuture<Throwable> reported = new CompletableFuture<>();

    private SingleNode start() throws Exception {
        NodeListener listener = new NodeListener() {
            @Override
            public void onFatalError(Throwable cause) {
                reported.complete(cause);
            }
        };
        return SingleNode.start(SingleNode.builder("loop", Storage.inMemory()).listener(listener), _ -> {});
    }

    private static ServerLoop loopOf(SingleNode single) throws ReflectiveOperationException {
        return (ServerLoop) field(field(single.server(), "server"), "loop");
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
        throw (T) failure;
    }

    @Test
    void endOfTheServersThreadStopsTheNode() throws Exception {
        try (SingleNode single = start()) {
            var _ = loopOf(single).group().shutdownGracefully(0, 1, SECONDS);

            assertThat(reported.get(30, SECONDS)).hasMessageContaining("thread has ended");
            assertThat(single.node().health().live().ok()).isFalse();
        }
    }

    @Test
    void failureThatEscapesTheRecoveryStopsTheNode() throws Exception {
        IOException failure = new IOException("expected by the test");
        try (SingleNode single = start()) {
            loopOf(single).inbox().addTask(() -> throwUndeclared(failure));

            assertThat(reported.get(30, SECONDS)).hasRootCause(failure);
            assertThat(single.node().health().live().ok()).isFalse();
        }
    }

    @Test
    void longBatchLetsTheLoopDoOtherWork() throws Exception {
        try (SingleNode single = start()) {
            ServerLoop loop = loopOf(single);
            CompletableFuture<Boolean> overtaken = new CompletableFuture<>();
            loop.group().execute(() -> {
                loop.inbox().addTask(() -> {
                    loop.group().execute(() -> overtaken.complete(true));
                    for (long began = System.nanoTime(); System.nanoTime() - began < 50_000_000; ) {
                        Thread.onSpinWait();
                    }
                });
                loop.inbox().addTask(() -> overtaken.complete(false));
            });

            assertThat(overtaken.get(30, SECONDS)).isTrue();
        }
    }
}
