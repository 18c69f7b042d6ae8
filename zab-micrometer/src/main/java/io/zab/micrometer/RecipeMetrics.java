package io.zab.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.node.console.Backlog;
import io.zab.recipes.internal.node.console.Budgets;
import io.zab.recipes.internal.node.console.JobHealth;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.queue.QueueStats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes held locks, waiters, queue depth, owned work and jobs. It needs zab-recipes. Thread-safe.
 *
 * <p>An application may use any number of names, so a recipe gets its own time series only if its name is passed to the
 * constructor. All others are summed under the tag {@code name="(other)"}. A queue's depth also has the tag
 * {@code queue} with its {@linkplain Coordination#fullName full name}, as the meters of its consumers do.
 *
 * <p>On a node, up to {@link Overview#ENTRIES_MAX} of the cluster's queues and jobs also get the gauges that the alert rules
 * read, whether or not they are named. Those with a problem come first. A new series may first appear in the scrape after the one that found it.
 *
 * <p>After the names with a problem, each of those gauges prefers the named ones. A queue without its own depth is
 * added once it is full or a message has waited for 5 s.
 */
public final class RecipeMetrics implements MeterBinder, AutoCloseable {
    /** The value of the tag {@code name} for all recipes that have no time series of their own. */
    public static final String OTHER = "(other)";

    /** One overview serves all gauges of a scrape. */
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The values of one name's gauges. */
    private record Counts(int held, int waiters, int delayed, int ready, int leased, int dead, int owned, int unowned) {
        static final Counts ZERO = new Counts(0, 0, 0, 0, 0, 0, 0, 0);

        static Counts of(int held, int waiters, QueueStats queue, int owned, int unowned) {
            return new Counts(
                    held, waiters, queue.delayed(), queue.ready(), queue.leased(), queue.dead(), owned, unowned);
        }

        Counts minus(Counts other) {
            return new Counts(
                    held - other.held,
                    waiters - other.waiters,
                    delayed - other.delayed,
                    ready - other.ready,
                    leased - other.leased,
                    dead - other.dead,
                    owned - other.owned,
                    unowned - other.unowned);
        }
    }

    private record Reading(long atNanos, Map<String, Counts> byName, Map<String, Counts> byQueue, JobGauges jobs) {}

    private static final QueueStats NO_MESSAGES = new QueueStats(0, 0, 0, 0, 0);

    private final Function<MeterRegistry, Meters> tagged;
    private final Supplier<PeerId> ownId;
    private final Coordination recipes;
    private final Set<String> names;
    private final Set<String> addedJobs = new HashSet<>();
    /** Maps the tag {@code queue} of each depth to its tag {@code name}. */
    private final Map<String, String> queues = new ConcurrentHashMap<>();

    private final List<Meters> bindings = new ArrayList<>();
    private volatile @Nullable Reading latest;

    private final AlertSeries alerts;
    /** False in a client, which lacks the state, and once {@link #discoverNames} has taken over those gauges. */
    private boolean bindsAlerts;

    private final DiscoveredNames foundQueues = new DiscoveredNames(this::bindFoundQueue);
    private final DiscoveredNames foundJobs = new DiscoveredNames(this::bindFoundJob);
    private volatile Set<String> foundQueueNames = Set.of();
    private final DiscoveredAlerts foundAlerts;

    /** Creates a binder that publishes only the sums over all names. */
    public RecipeMetrics(ZabNode node, Coordination recipes) {
        this(node, recipes, Set.of());
    }

    /**
     * Creates a binder with separate time series for some names.
     *
     * @param recipes the recipes that are mounted on {@code node}
     * @param names names of locks, semaphores, queues, work groups and jobs, which need not be in use yet
     * @throws IllegalArgumentException if there are more than {@link Overview#ENTRIES_MAX} names, or one is
     *     {@link #OTHER}
     */
    public RecipeMetrics(ZabNode node, Coordination recipes, Collection<String> names) {
        this(registry -> new Meters(registry, node), () -> node.status().id(), recipes, names);
        Objects.requireNonNull(node, "node");
        bindsAlerts = true;
    }

    /** Creates a binder for a client, with the tags {@code zab.cluster=cluster} and {@code zab.node=client}. */
    public RecipeMetrics(Coordination recipes, Collection<String> names, String cluster) {
        this(
                registry -> Meters.ofClient(registry, cluster),
                () -> Engine.of(recipes).process().settings().self(),
                recipes,
                names);
    }

    private RecipeMetrics(
            Function<MeterRegistry, Meters> tagged,
            Supplier<PeerId> ownId,
            Coordination recipes,
            Collection<String> names) {
        this.tagged = tagged;
        this.ownId = ownId;
        this.recipes = Objects.requireNonNull(recipes, "recipes");
        this.names = new HashSet<>(List.copyOf(names));
        if (this.names.size() > Overview.ENTRIES_MAX) {
            throw new IllegalArgumentException(this.names.size() + " recipe names were given, but at most "
                    + Overview.ENTRIES_MAX + " can have their own metrics. Name only the most important ones");
        }
        if (this.names.contains(OTHER)) {
            throw new IllegalArgumentException(
                    "The name " + OTHER + " stands for all recipes without their own metrics. Leave it out");
        }
        this.names.forEach(name -> queues.put(recipes.fullName(name), name));
        this.alerts = new AlertSeries(recipes, queues.keySet());
        this.foundAlerts = new DiscoveredAlerts(recipes, queues.keySet(), bindings);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Meters meters = tagged.apply(registry);
        meters.gauge("zab.recipes.memory.used", BaseUnits.BYTES, "Size of the recipes' state", recipes::usedBytes);
        meters.gauge(
                "zab.recipes.memory.evictable",
                BaseUnits.BYTES,
                "Part of the recipes' state that gives way to other data",
                () -> Budgets.evictableBytes(recipes));
        meters.gauge(
                "zab.recipes.memory.limit",
                BaseUnits.BYTES,
                "Lowest of the budget and what the heaps of the voters and this node hold",
                recipes::limitBytes);
        meters.gauge(
                "zab.recipes.quota.usage",
                "Highest share of its quota that a namespace uses",
                () -> Budgets.fullestQuota(recipes));
        SessionMeters.bind(meters, recipes);
        bindName(meters, OTHER);
        names.forEach(name -> bindName(meters, name));
        bindDepths(meters, OTHER, OTHER);
        queues.forEach((queue, name) -> bindDepths(meters, name, queue));
        addedJobs.forEach(job -> bindLastSuccess(meters, job));
        bindings.add(meters);
        if (bindsAlerts) {
            alerts.bind(meters);
        }
    }

    /** Publishes {@code zab.jobs.last.success} for one more job. Its other values stay in the sums. Idempotent. */
    public synchronized void publishLastSuccess(String job) {
        if (!names.contains(job) && addedJobs.add(job)) {
            foundJobs.remove(job);
            bindings.forEach(meters -> bindLastSuccess(meters, job));
        }
    }

    /**
     * Gives one more queue its own {@code zab.queue.depth}, unless {@link Overview#ENTRIES_MAX} names already have one. Its
     * tag {@code name} stays {@link #OTHER}, so sums by that tag do not change. Idempotent.
     */
    public synchronized void publishDepth(String fullName) {
        if (queues.size() < Overview.ENTRIES_MAX
                && !fullName.equals(OTHER)
                && queues.putIfAbsent(fullName, OTHER) == null) {
            foundQueues.remove(fullName);
            latest = null;
            bindings.forEach(meters -> bindDepths(meters, OTHER, fullName));
        }
    }

    /**
     * Gives up to {@link Overview#ENTRIES_MAX} of the cluster's queues and as many jobs their own depth or last success.
     * The given names come first, then the full and the longest queues and the first jobs by name. Sums by the tag {@code name} do not change.
     * The gauges that the alert rules read prefer the names with a problem to all of those.
     *
     * <p>The alerts do not need this method. But after its first call, only it updates the names and the queues' values in
     * their gauges. So call it before each scrape, as the server does, or never.
     *
     * <p>The operator's port calls this method. In a namespace, it finds only that namespace's jobs, under their short
     * names.
     */
    public synchronized void discoverNames() {
        bindsAlerts = false;
        alerts.unbind();
        List<Backlog> backlogs = Backlog.of(recipes);
        Stream<String> longest = backlogs.stream()
                .sorted(Comparator.comparing(Backlog::full)
                        .thenComparingLong(Backlog::messages)
                        .reversed())
                .map(Backlog::queue);
        // A queue ceases to exist when it is empty. It keeps its series until another one needs the place.
        List<String> usualQueues = Stream.of(queues.keySet().stream(), longest, foundQueueNames.stream())
                .flatMap(each -> each)
                .toList();
        foundQueues.update(usualQueues.stream(), bindings);
        foundQueueNames = foundQueues.names();
        foundAlerts.updateQueues(backlogs, usualQueues);
        List<String> usualJobs = Stream.concat(
                        recipes.overview(names).jobs().stream(), recipes.overview().jobs().stream())
                .map(JobStatus::name)
                .toList();
        foundJobs.update(usualJobs.stream(), bindings);
        foundAlerts.updateJobs(usualJobs);
        latest = null;
    }

    private void bindFoundQueue(Meters meters, String queue) {
        if (!queues.containsKey(queue)) {
            bindDepths(meters, OTHER, queue);
        }
    }

    private void bindFoundJob(Meters meters, String job) {
        if (!names.contains(job) && !addedJobs.contains(job)) {
            bindLastSuccess(meters, job);
        }
    }

    private void bindLastSuccess(Meters meters, String job) {
        JobGauges.bindLastSuccess(meters, job, () -> JobHealth.knownStatus(recipes.jobControl(job)));
    }

    private void bindName(Meters meters, String name) {
        bind(meters, "zab.locks.held", "Holds of this node on locks and semaphores", name, Counts::held);
        bind(meters, "zab.locks.waiters", "Lock requests of this node that are waiting", name, Counts::waiters);
        bind(meters, "zab.work.owned", "Work items that this node owns", name, Counts::owned);
        bind(meters, "zab.work.unowned", "Work items in the cluster without an owner", name, Counts::unowned);
        JobGauges.bind(meters, name, () -> reading().jobs);
    }

    private void bind(Meters meters, String meter, String description, String name, ToIntFunction<Counts> value) {
        meters.gauge(meter, description, () -> value.applyAsInt(counts(name)), "name", name);
    }

    private void bindDepths(Meters meters, String name, String queue) {
        bindDepth(meters, name, queue, "delayed", Counts::delayed);
        bindDepth(meters, name, queue, "ready", Counts::ready);
        bindDepth(meters, name, queue, "leased", Counts::leased);
        bindDepth(meters, name, queue, "dead", Counts::dead);
    }

    private void bindDepth(Meters meters, String name, String queue, String state, ToIntFunction<Counts> value) {
        meters.gauge(
                "zab.queue.depth",
                "Messages in the cluster's queues, by state",
                () -> value.applyAsInt(reading().byQueue.getOrDefault(queue, Counts.ZERO)),
                "name",
                name,
                "queue",
                queue,
                "state",
                state);
    }

    private Counts counts(String name) {
        return reading().byName.getOrDefault(name, Counts.ZERO);
    }

    private Reading reading() {
        alerts.updateIfDue();
        Reading reading = latest;
        if (reading == null || System.nanoTime() - reading.atNanos >= REUSE_NANOS) {
            PeerId self = ownId.get();
            Overview overview = recipes.overview(names);
            Set<String> listed = new HashSet<>(queues.keySet());
            listed.addAll(foundQueueNames);
            Overview depths =
                    listed.equals(names) ? overview : recipes.inNamespace("").overview(listed);
            reading = new Reading(
                    System.nanoTime(), read(overview, self), read(depths, self), new JobGauges(overview, self));
            latest = reading;
        }
        return reading;
    }

    private static Map<String, Counts> read(Overview overview, PeerId self) {
        Map<String, Counts> byName = new HashMap<>();
        for (Overview.Lock lock : overview.locks()) {
            if (lock.kind() != Overview.LockKind.ELECTION) {
                int held = lock.holders().getOrDefault(self, 0);
                byName.put(lock.name(), Counts.of(held, lock.waiters().getOrDefault(self, 0), NO_MESSAGES, 0, 0));
            }
        }
        for (Overview.Queue queue : overview.queues()) {
            byName.put(queue.name(), Counts.of(0, 0, queue.stats(), 0, 0));
        }
        for (Overview.Group group : overview.workGroups()) {
            byName.put(
                    group.name(), Counts.of(0, 0, NO_MESSAGES, group.owned().getOrDefault(self, 0), group.unowned()));
        }
        Overview.Totals totals = overview.totals();
        Counts all = Counts.of(
                totals.holders().getOrDefault(self, 0),
                totals.waiters().getOrDefault(self, 0),
                totals.messages(),
                totals.owned().getOrDefault(self, 0),
                totals.unowned());
        byName.put(OTHER, byName.values().stream().reduce(all, Counts::minus));
        return byName;
    }

    /** Removes the meters from every registry. */
    @Override
    public synchronized void close() {
        alerts.unbind();
        foundAlerts.unbind();
        bindings.forEach(Meters::remove);
        bindings.clear();
        foundQueues.names().forEach(foundQueues::remove);
        foundJobs.names().forEach(foundJobs::remove);
    }
}
