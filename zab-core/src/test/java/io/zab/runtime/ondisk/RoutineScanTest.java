package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ScannedState;
import io.zab.Snapshot;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RoutineScanTest {
    private final AtomicInteger scans = new AtomicInteger();

    /** Only the node can end its scan. */
    private final class Endless extends Tally implements ScannedState {
        @Override
        public Snapshot replicaContents() {
            return out -> {
                scans.incrementAndGet();
                try {
                    while (true) {
                        out.write(new byte[1024]);
                        Thread.yield();
                    }
                } finally {
                    scans.decrementAndGet();
                }
            };
        }

        @Override
        public long replicaWritesHash() {
            return 0;
        }

        @Override
        public String replicaAdvice() {
            return "";
        }

        @Override
        public void replicaRows(Consumer<String> rows) {}
    }

    @Test
    void scanFollowsARestartAndGivesWayToAFullCopyAndAStart(@TempDir Path root) {
        try (var cluster = new TallyCluster(root, 3)) {
            for (int id = 1; id <= 3; id++) {
                cluster.start(id, new Endless(), _ -> {});
            }
            cluster.write(1);
            cluster.assertComplete(3);
            cluster.stop(3);
            cluster.purgeLog();
            cluster.stop(2);
            cluster.start(2, new Endless(), _ -> {});
            cluster.await("both nodes scan", () -> scans.get() == 2);

            Tally copied = cluster.start(3, new Endless(), _ -> {});

            cluster.assertComplete(3);
            assertThat(copied.restores).hasPositiveValue();
        }
    }
}
