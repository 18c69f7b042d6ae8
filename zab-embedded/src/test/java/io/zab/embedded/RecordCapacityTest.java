package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Replicated;
import io.zab.StorageLowException;
import io.zab.heap.SharedHeap;
import io.zab.recipes.LimitExceededException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A record beside the recipes, in a full heap and on a low disk. */
@Tag("integration")
@Timeout(120)
class RecordCapacityTest {
    record Archive(Map<Integer, byte[]> documents) {}

    private final Replicated<Archive> archive = Replicated.of(1, "archive", Archive.class);

    @TempDir
    private Path root;

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).isFalse();
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void recordAndRecipesEachLowerTheOthersLimit() throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of("zab.standalone", true, "zab.data-dir", root, "zab.recipes.heap-capacity", "2MB"));
        try (Zab zab = Zab.start(settings, node -> node.mount(archive.mount()))) {
            SharedHeap heap = SharedHeap.of(zab.node()).orElseThrow();
            var mails = zab.queue("mails", Codec.bytes());
            archive.read().get();
            long limit = heap.limitBytes();
            mails.offer(new byte[200_000]).get();
            assertThat(heap.limitBytes()).isLessThan(limit);

            for (int i = 0; i < 10; i++) {
                int key = i;
                archive.execute(all -> all.documents().put(key, new byte[200_000]))
                        .get();
            }
            // The first offers may precede the report.
            List<Throwable> refusals = new ArrayList<>();
            await(() -> {
                Throwable failure =
                        mails.offer(new byte[1]).handle((_, thrown) -> thrown).join();
                return failure != null && refusals.add(failure);
            });
            assertThat(refusals.getFirst())
                    .isInstanceOf(LimitExceededException.class)
                    .hasMessageContaining("replicated records");

            archive.execute(all -> all.documents().clear()).get();
            await(() -> mails.offer(new byte[200_000])
                    .handle((_, thrown) -> thrown == null)
                    .join());
        }
    }

    @Test
    void lowDiskPassesDeletionsBetweenRefusedUpdates() throws Exception {
        var before = Replicated.of(1, "archive", Archive.class);
        try (Zab _ = Zab.standalone(root, node -> node.mount(before.mount()))) {
            before.execute(all -> all.documents().putAll(Map.of(1, new byte[9], 2, new byte[9], 3, new byte[9])))
                    .get();
        }
        try (Zab zab = Zab.standalone(root, node -> node.mount(archive.mount()).diskReserve(Long.MAX_VALUE / 4))) {
            zab.node().awaitReady(Duration.ofMinutes(1));
            await(() -> zab.node().admin().storageProblem() != null);

            CompletableFuture<?> first = archive.execute(all -> all.documents().remove(1));
            CompletableFuture<?> put = archive.execute(all -> all.documents().put(4, new byte[9]));
            CompletableFuture<?> second = archive.execute(all -> all.documents().remove(2));

            CompletableFuture.allOf(first, second).get();
            assertThatThrownBy(put::get).hasCauseInstanceOf(StorageLowException.class);
            assertThat(archive.update(all -> all.documents().size()).get()).isOne();
            archive.execute(all -> all.documents().clear()).get();
            assertThat(archive.read().get().documents()).isEmpty();
        }
    }
}
