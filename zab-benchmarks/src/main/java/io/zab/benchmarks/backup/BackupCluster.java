package io.zab.benchmarks.backup;

import io.zab.Replicated;
import io.zab.Role;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.embedded.Zab;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Three nodes in this JVM with scheduled backups, and a caller that overwrites the entries of their record in turn. */
final class BackupCluster implements AutoCloseable {
    private static final int KEYS = 100_000;
    private static final Duration WAIT = Duration.ofMinutes(1);

    record Entries(Map<Integer, String> values) {}

    private final List<Zab> nodes = new ArrayList<>();
    private final List<Replicated<Entries>> records = new ArrayList<>();
    private long updates;

    BackupCluster(Path root, Path backups, boolean continuous) throws Exception {
        List<Integer> ports = Loopback.freePorts(3);
        String peers = "1=127.0.0.1:" + ports.get(0) + ",2=127.0.0.1:" + ports.get(1) + ",3=127.0.0.1:" + ports.get(2);
        try {
            for (int id = 1; id <= 3; id++) {
                Properties settings = new Properties();
                settings.putAll(Map.of(
                        "zab.id",
                        id,
                        "zab.peers",
                        peers,
                        "zab.tls.enabled",
                        false,
                        "zab.data-dir",
                        root.resolve("data-" + id),
                        "zab.backup.dir",
                        backups,
                        "zab.backup.continuous",
                        continuous));
                Replicated<Entries> record = newRecord();
                records.add(record);
                nodes.add(Zab.start(settings, node -> node.mount(record.mount())));
            }
            for (Zab node : nodes) {
                node.node().awaitMountsActive(WAIT);
                while (!node.backupOverdue().isZero() && node.backupAge().compareTo(WAIT) < 0) {
                    Thread.sleep(10);
                }
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    static Replicated<Entries> newRecord() {
        return Replicated.of(1, "entries", Entries.class);
    }

    /** Writes at the leader until {@code done} is true, which it asks every thousand updates. Returns their number. */
    long write(int valueBytes, int outstanding, BooleanSupplier done) throws InterruptedException {
        Replicated<Entries> record = records.get(leader());
        Semaphore permits = new Semaphore(outstanding);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        String padding = "v".repeat(valueBytes);
        long before = updates;
        while (failure.get() == null && (updates % 1_000 != 0 || updates == before || !done.getAsBoolean())) {
            permits.acquire();
            int key = (int) (updates % KEYS);
            String value = updates++ + padding;
            var _ = record.execute(all -> all.values().put(key, value), WAIT).whenComplete((_, thrown) -> {
                failure.compareAndSet(null, thrown);
                permits.release();
            });
        }
        permits.acquire(outstanding);
        if (failure.get() != null) {
            throw new IllegalStateException("An update has failed", failure.get());
        }
        return updates - before;
    }

    private int leader() {
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).node().status().role() == Role.LEADING) {
                return i;
            }
        }
        return 0;
    }

    int hashOfState() {
        return records.getFirst().read().join().hashCode();
    }

    @Override
    public void close() {
        nodes.forEach(Zab::close);
    }
}
