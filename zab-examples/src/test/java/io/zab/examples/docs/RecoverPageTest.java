package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.SalvagePlan;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.server.kv.KvStore;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The examples in docs/operate/recover.md and docs/reference/recovery.md. The restore waits for the real clock. */
@Timeout(120)
@Tag("long")
class RecoverPageTest {
    private static Zxid backUp(ZabNode node, Path file) throws Exception {
        Zxid zxid = node.admin().backup(file, Duration.ofMinutes(5)).get();
        return zxid;
    }

    private static Zxid salvage(Path survivor, StateMachine newStateMachine, Path file) {
        Zxid zxid = Backups.salvage(
                survivor, newStateMachine, List.of(Coordination.create().mount()), file);
        return zxid;
    }

    private static void salvageCorrupt(
            Path survivor, StateMachine newStateMachine, Path file, Predicate<String> operatorAccepts) {
        SalvagePlan plan = Backups.planSalvage(survivor);
        if (operatorAccepts.test(plan.describeLoss())) {
            var mounts = List.of(Coordination.create().mount());
            Backups.salvage(survivor, newStateMachine, mounts, file, plan.zxid());
        }
    }

    private static long restore(Path file, Path dataDir) {
        Zxid zxid = Backups.verify(file);
        IO.println(Backups.describeLoss(zxid)); // Let the operator confirm this.
        long epoch = Backups.restore(file, dataDir, "orders-2", 1, zxid, 0);
        return epoch;
    }

    private static TestCluster<Coordination> start(String name, Path dataDir) {
        return TestCluster.start(1, builder -> {
            Coordination zab = Coordination.create();
            builder.cluster(name)
                    .storage(Storage.directory(dataDir))
                    .stateMachine(new KvStore())
                    .mount(zab.mount());
            return zab;
        });
    }

    @Test
    void salvagedStateIsRestoredWithHigherTokens(@TempDir Path root) throws Exception {
        Zxid backedUp;
        try (TestCluster<Coordination> old = start("orders", root.resolve("old"))) {
            backedUp = backUp(old.node(1), root.resolve("backup"));
            old.get(1).counter("ids").addAndGet(42).get();
        }

        assertThat(salvage(root.resolve("old"), new KvStore(), root.resolve("salvaged")))
                .isGreaterThan(backedUp);
        Files.delete(root.resolve("old/meta"));
        salvageCorrupt(
                root.resolve("old"),
                new KvStore(),
                root.resolve("confirmed"),
                loss -> loss.contains("meta is corrupt"));
        assertThat(Backups.verify(root.resolve("confirmed"))).isEqualTo(Backups.verify(root.resolve("salvaged")));
        long epoch = restore(root.resolve("salvaged"), root.resolve("new"));

        try (TestCluster<Coordination> restored = start("orders-2", root.resolve("new"))) {
            assertThat(restored.get(1).counter("ids").get().get()).isEqualTo(42);
            Coordination zab = restored.get(1);
            zab.counter("ids").addAndGet(1_000_000).get();
            assertThat(zab.counter("ids").get().get()).isEqualTo(1_000_042);
            assertThat(new Zxid(restored.get(1).lock("billing").acquire().get().token()).epoch())
                    .isGreaterThan(epoch);
        }
    }
}
