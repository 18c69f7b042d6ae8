package io.zab.micrometer;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.console.Backlog;
import io.zab.recipes.internal.node.console.JobHealth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Gives the queues and jobs in a node's state their {@link AlertGauge} series, and changes no other meter. Thread-safe.
 *
 * <p>Micrometer has no hook before a scrape, so reading a gauge updates the series, and a new one appears in the next scrape.
 */
final class AlertSeries {
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A queue that is not listed needs no series while its messages leave within this time, as generated reply queues do. */
    private static final double SHORT_WAIT_SECONDS = 5;

    private final Coordination recipes;
    private final Collection<String> listed;
    private final Family ages = new Family(AlertGauge.OLDEST_AGE);
    private final Family full = new Family(AlertGauge.FULL);
    private final Family runners = new Family(AlertGauge.RUNNERS);
    private final Family failed = new Family(AlertGauge.LAST_FAILED);
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by lock.
    private final List<Meters> bindings = new ArrayList<>();
    private long dueNanos;

    /** @param listed a live view of the full names that have their own depth */
    AlertSeries(Coordination recipes, Collection<String> listed) {
        this.recipes = recipes;
        this.listed = listed;
    }

    void bind(Meters meters) {
        lock.lock();
        try {
            bindings.add(meters);
            update();
            dueNanos = System.nanoTime();
        } finally {
            lock.unlock();
        }
    }

    /** Never waits for another update, because a registry may read a gauge under the lock with which it adds a meter. */
    void updateIfDue() {
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return;
        }
        try {
            if (!bindings.isEmpty() && System.nanoTime() - dueNanos >= 0) {
                update();
                dueNanos = System.nanoTime() + REUSE_NANOS;
            }
        } finally {
            lock.unlock();
        }
    }

    private void update() {
        Set<String> bound = ages.series.names();
        List<Backlog> queues = Backlog.of(recipes).stream()
                .filter(each -> each.full()
                        || ageSeconds(each) >= SHORT_WAIT_SECONDS
                        || bound.contains(each.queue())
                        || listed.contains(each.queue()))
                .toList();
        ages.update(queues, Backlog::queue, AlertSeries::ageSeconds);
        full.update(queues, Backlog::queue, queue -> ZabMetrics.bit(queue.full()));
        List<JobHealth> jobs = JobHealth.of(recipes);
        runners.update(jobs, JobHealth::job, JobHealth::runners);
        failed.update(jobs, JobHealth::job, job -> ZabMetrics.bit(job.lastFailed()));
    }

    static double ageSeconds(Backlog backlog) {
        return backlog.oldest() == 0 ? 0 : Math.max(0, System.currentTimeMillis() - backlog.oldest()) / 1e3;
    }

    /** Removes the series from every registry. */
    void unbind() {
        lock.lock();
        try {
            bindings.clear();
            Stream.of(ages, full, runners, failed).forEach(family -> family.series.update(Stream.empty(), bindings));
        } finally {
            lock.unlock();
        }
    }

    /** The series of one gauge. Each gauge chooses its own names, so that one kind of problem cannot hide another. */
    private final class Family {
        private final AlertGauge gauge;
        private final DiscoveredNames series;
        private volatile Map<String, Double> values = Map.of();

        Family(AlertGauge gauge) {
            this.gauge = gauge;
            this.series = new DiscoveredNames((meters, name) -> gauge.bind(meters, name, () -> read(name)));
        }

        private double read(String name) {
            updateIfDue();
            return values.getOrDefault(name, Double.NaN);
        }

        /** A series yields only to a worse value or a listed name, so generated names do not keep creating new ones. */
        <T> void update(List<T> all, Function<T, String> nameOf, ToDoubleFunction<T> valueOf) {
            Set<String> bound = series.names();
            Set<String> preferred = Set.copyOf(listed);
            Map<String, Double> found = new HashMap<>();
            if (gauge.isOfQueue()) {
                // A queue ceases to exist when it is empty.
                Stream.concat(bound.stream(), preferred.stream()).forEach(name -> found.put(name, 0.0));
            }
            all.forEach(each -> found.put(nameOf.apply(each), valueOf.applyAsDouble(each)));
            values = found;
            var order = Comparator.<Map.Entry<String, Double>>comparingDouble(each -> gauge.severity(each.getValue()))
                    .thenComparing(each -> preferred.contains(each.getKey()))
                    .thenComparing(each -> bound.contains(each.getKey()))
                    .reversed();
            series.update(found.entrySet().stream().sorted(order).map(Map.Entry::getKey), bindings);
        }
    }
}
