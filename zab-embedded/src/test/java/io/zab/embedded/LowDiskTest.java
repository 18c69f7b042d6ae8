package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.StorageLowException;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which of the recipes' commands pass a low disk or lost files. */
@Tag("integration")
@Timeout(120)
class LowDiskTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    private Path root;

    private static WorkQueue<String> mails(Zab zab) {
        return zab.queue("mails", Codec.strings());
    }

    private static void awaitProblem(Zab zab) {
        while (zab.node().admin().storageProblem() == null) {
            assertThat(Thread.interrupted()).isFalse();
            LockSupport.parkNanos(10_000_000);
        }
    }

    private static void assertRefused(CompletableFuture<?> write) {
        assertThatThrownBy(write::get).hasCauseInstanceOf(StorageLowException.class);
    }

    @Test
    void lowDiskPassesDeletionsButNoTransactionThatAlsoWrites() throws Exception {
        long id;
        try (Zab zab = Zab.standalone(root)) {
            for (String key : new String[] {"a", "b", "c"}) {
                zab.config().put(key, new byte[1]).get();
            }
            id = mails(zab).offer("mail").get();
        }
        try (Zab zab = Zab.standalone(root, node -> node.diskReserve(Long.MAX_VALUE / 4))) {
            awaitProblem(zab);
            ConfigStore config = zab.config();

            assertThat(config.delete("a").get()).isTrue();
            config.txn().delete("b").commit().get();
            assertThat(mails(zab).cancel(id).get()).isTrue();

            assertRefused(config.txn().delete("c").put("d", new byte[1]).commit());
            assertRefused(config.put("c", new byte[0]));
            assertRefused(mails(zab).offer("mail"));
            assertThat(config.list("", "", 10).get()).hasSize(1);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void deliveriesAreSettledWithoutIntactFilesButNoDeletionIsAcknowledged() throws Exception {
        try (Zab zab = Zab.standalone(root.resolve("data"))) {
            zab.config().put("a", new byte[1]).get();
            Delivery<String> done = deliver(zab);
            Delivery<String> returned = deliver(zab);
            Delivery<String> failed = deliver(zab);
            Files.move(root.resolve("data"), root.resolve("moved"));
            awaitProblem(zab);

            assertThat(done.extend(LONG).get()).isTrue();
            assertThat(done.ack().get()).isTrue();
            assertThat(returned.nack(LONG).get()).isTrue();
            assertThat(failed.nack(LONG, "no such address").get()).isTrue();

            assertRefused(zab.config().delete("a"));
        }
    }

    private static Delivery<String> deliver(Zab zab) throws Exception {
        mails(zab).offer("mail").get();
        return mails(zab).take(LONG, LONG).get().orElseThrow();
    }
}
