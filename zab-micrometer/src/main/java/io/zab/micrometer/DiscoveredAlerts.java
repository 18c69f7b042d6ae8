package io.zab.micrometer;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.console.Backlog;
import io.zab.recipes.internal.node.console.JobHealth;
import io.zab.recipes.job.JobStatus;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link AlertGauge} series that {@link RecipeMetrics#discoverNames} publishes. Each gauge chooses its own names, so
 * that one kind of problem cannot hide another. Only the gauges are thread-safe.
 */
final class DiscoveredAlerts {
    private final Coordination recipes;
    private final Set<String> listedQueues;
    private final List<Meters> bindings;
    private final Map<AlertGauge, DiscoveredNames> series = new EnumMap<>(AlertGauge.class);
    private volatile Map<String, Backlog> backlogs = Map.of();

    /** The listed queues and the registries are live views. */
    DiscoveredAlerts(Coordination recipes, Set<String> listedQueues, List<Meters> bindings) {
        this.recipes = recipes;
        this.listedQueues = listedQueues;
        this.bindings = bindings;
    }

    /** Binds the queues that have a problem, the listed ones first, and then as many of {@code usual} as fit. */
    void updateQueues(List<Backlog> all, List<String> usual) {
        backlogs = all.stream().collect(Collectors.toMap(Backlog::queue, each -> each));
        for (AlertGauge gauge : List.of(AlertGauge.OLDEST_AGE, AlertGauge.FULL)) {
            update(gauge, usual, all, Backlog::queue, queue -> read(gauge, queue.queue()));
        }
    }

    /** Does the same for the jobs of the recipes' namespace, under their short names. */
    void updateJobs(List<String> usual) {
        List<JobHealth> all = JobHealth.of(recipes).stream()
                .filter(each -> recipes.fullName(shortName(each)).equals(each.job()))
                .toList();
        update(AlertGauge.RUNNERS, usual, all, this::shortName, JobHealth::runners);
        update(AlertGauge.LAST_FAILED, usual, all, this::shortName, job -> ZabMetrics.bit(job.lastFailed()));
    }

    /** Removes the job's namespace, unless the recipes have none and so use full names. */
    private String shortName(JobHealth job) {
        String full = job.job();
        return recipes.fullName(full).equals(full) ? full : full.substring(full.indexOf(':') + 1);
    }

    private <T> void update(
            AlertGauge gauge, List<String> usual, List<T> all, Function<T, String> name, ToDoubleFunction<T> value) {
        Map<String, Double> problems = all.stream()
                .filter(each -> gauge.severity(value.applyAsDouble(each)) > 0)
                .collect(Collectors.toMap(name, each -> gauge.severity(value.applyAsDouble(each))));
        // The order is stable, because an alert fires only if its series lasts.
        Stream<String> worstFirst = Stream.concat(
                        usual.stream(), problems.keySet().stream().sorted())
                .sorted(Comparator.<String, Boolean>comparing(
                                each -> gauge.isOfQueue() && listedQueues.contains(each) && problems.containsKey(each))
                        .thenComparingDouble(each -> problems.getOrDefault(each, 0.0))
                        .reversed());
        series.computeIfAbsent(gauge, this::newSeries).update(worstFirst, bindings);
    }

    private DiscoveredNames newSeries(AlertGauge gauge) {
        return new DiscoveredNames((meters, name) -> gauge.bind(meters, name, () -> read(gauge, name)));
    }

    private double read(AlertGauge gauge, String name) {
        return switch (gauge) {
            case OLDEST_AGE -> queue(name).map(AlertSeries::ageSeconds).orElse(0.0);
            case FULL -> ZabMetrics.bit(queue(name).filter(Backlog::full).isPresent());
            case RUNNERS -> job(name).map(job -> job.nodes().size()).orElse(0);
            case LAST_FAILED ->
                ZabMetrics.bit(job(name)
                        .flatMap(JobStatus::lastRun)
                        .flatMap(JobStatus.Run::outcome)
                        .filter(JobStatus.Outcome.FAILED::equals)
                        .isPresent());
        };
    }

    private Optional<Backlog> queue(String name) {
        return Optional.ofNullable(backlogs.get(name));
    }

    private Optional<JobStatus> job(String name) {
        return JobHealth.knownStatus(recipes.jobControl(name));
    }

    /** Removes the series from every registry. */
    void unbind() {
        series.values().forEach(names -> names.update(Stream.empty(), bindings));
    }
}
