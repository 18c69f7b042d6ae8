package io.zab.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the age of a node's scheduled backups. The server and Spring Boot bind it by themselves. Thread-safe.
 *
 * <p>With {@code Zab}, pass {@code zab::backupAge} and {@code zab::backupOverdue}, and for continuous backups {@code zab::backupLag}.
 */
public final class BackupMetrics implements MeterBinder, AutoCloseable {
    private final ZabNode node;
    private final Supplier<Duration> age;
    private final Supplier<Duration> overdue;
    private final @Nullable Supplier<Duration> lag;
    private final List<Meters> bindings = new ArrayList<>();

    /** Creates a binder from the age of the newest backup, and the time for which the next has been due. */
    public BackupMetrics(ZabNode node, Supplier<Duration> age, Supplier<Duration> overdue) {
        this(node, age, overdue, null);
    }

    /** @param lag the age of the oldest committed record that is not copied yet, or null if the backups are not continuous */
    public BackupMetrics(
            ZabNode node, Supplier<Duration> age, Supplier<Duration> overdue, @Nullable Supplier<Duration> lag) {
        this.lag = lag;
        this.node = Objects.requireNonNull(node, "node");
        this.age = Objects.requireNonNull(age, "age");
        this.overdue = Objects.requireNonNull(overdue, "overdue");
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Meters meters = new Meters(registry, node);
        meters.gauge(
                "zab.backup.age",
                "seconds",
                "Age of the newest scheduled backup",
                () -> age.get().toNanos() / 1e9);
        meters.gauge(
                "zab.backup.overdue",
                "seconds",
                "Time for which a scheduled backup has been due",
                () -> overdue.get().toNanos() / 1e9);
        Supplier<Duration> behind = lag;
        if (behind != null) {
            meters.gauge(
                    "zab.backup.lag",
                    "seconds",
                    "Age of the oldest committed record that the continuous backup lacks",
                    () -> behind.get().toNanos() / 1e9);
        }
        bindings.add(meters);
    }

    /** Removes the meters from every registry. */
    @Override
    public synchronized void close() {
        bindings.forEach(Meters::remove);
        bindings.clear();
    }
}
