package io.zab.recipes.internal.process.job;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.NodeClosedException;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.ReleaseWaits;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.StateListener;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The job runners of one process, and what they share. All methods run under the monitor. */
public final class Jobs implements StateListener {
    private static final long WARNING_GAP_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long CONFLICT_GAP_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** How long a replaced runner may stay open before that is logged. */
    private static final long REPLACEMENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Duration OWNER_AGE = Duration.ofMillis(500);

    /** How long the clock keeps running after a client has asked for the time. */
    private static final long CLIENT_CLOCK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Deferred(List<Runnable> actions, Scheduler.Alarm deadline) {}

    final RecipeProcess process;
    final VoterClock clock;
    final Slots slots;
    final ReleaseWaits releases;

    private final Map<String, List<LocalRunner>> runners = new LinkedHashMap<>();
    private final Set<LocalRunner> neverJoined = new LinkedHashSet<>();
    private final Map<String, Deferred> deferred = new LinkedHashMap<>();
    /** The jobs that belong to another application, and when to log that again. */
    private final Map<String, Long> nextConflictErrorAt = new LinkedHashMap<>();

    private long nextWarningAt;
    private boolean clockLent;
    private Scheduler.@Nullable Alarm clientClockEnd;

    public Jobs(RecipeProcess process) {
        this.process = process;
        this.slots = new Slots(process.scheduler());
        this.clock = process.views().newClock(() -> all().forEach(LocalRunner::advance));
        process.observe(this);
        this.releases = new ReleaseWaits(process, "run");
    }

    /** Returns the runners that have not left. */
    public List<LocalRunner> all() {
        return runners.values().stream().flatMap(List::stream).toList();
    }

    void add(LocalRunner runner) {
        process.requireOpen();
        runners.getOrDefault(runner.name, List.of()).stream()
                .filter(LocalRunner::isServing)
                .reduce((_, newer) -> newer)
                .ifPresent(current -> replace(current, runner));
        runners.computeIfAbsent(runner.name, _ -> new ArrayList<>(1)).add(runner);
        neverJoined.add(runner);
        // The timer thread sends the joins of a burst together, so that they share their disk writes.
        process.scheduler().after(0, runner::advance);
    }

    void onJoined(LocalRunner runner) {
        neverJoined.remove(runner);
        checkDeferredSoon(runner.name);
    }

    /**
     * Returns a conflict with a job's owner that has kept a runner out since its start. What looks like a rolling rename
     * does not count, because the owner lapses only if that rollout continues.
     */
    public Optional<Refusal> conflictSinceStart() {
        return neverJoined.stream()
                .filter(LocalRunner::isServing)
                .flatMap(runner -> foreignOwner(runner).stream())
                .filter(owner -> !(owner.mayLapse() && owner.knowsSchedule()))
                .map(View.ForeignOwner::refusal)
                .findFirst();
    }

    Query ownerQuery(String name, String schedule) {
        return new Query.JobOwner(name, schedule, process.application(), Optional.ofNullable(process.origin()));
    }

    Optional<View.ForeignOwner> foreignOwner(LocalRunner runner) {
        return process.views()
                .recent(ownerQuery(runner.name, runner.schedule), OWNER_AGE)
                .first(View.ForeignOwner.class);
    }

    /** A job has one schedule in force and one run per occurrence, so one of two different runners would never run. */
    private void replace(LocalRunner first, LocalRunner second) {
        String job = JobRow.named(first.name);
        boolean sameSchedule = first.schedule.equals(second.schedule);
        if (!second.options.replaceRunner() && !(sameSchedule && isSameTask(first.task, second.task))) {
            throw new IllegalStateException("This node already runs " + job + " with "
                    + (sameSchedule ? "another task" : "the schedule " + Checks.quote(first.schedule))
                    + ", and only one of the two would run. Use another name, stop the first runner, or set"
                    + " JobOptions.replaceRunner(true)");
        }
        process.scheduler().after(REPLACEMENT_NANOS, () -> {
            if (first.isServing() && successorsOf(first).findAny().isPresent()) {
                LOG.error(
                        "This node has several runners of {}. The older one, with the schedule {}, no longer runs. Close it, or give the jobs different names",
                        job,
                        Checks.quote(first.schedule));
            }
        });
    }

    /** Each evaluation of a lambda is a new object, which is the same task if it has captured the same values. */
    @SuppressWarnings("ReferenceEquality") // Captured objects that are only equal may differ later.
    private static boolean isSameTask(Object first, Object second) {
        if (!first.getClass().isSynthetic() || !first.getClass().equals(second.getClass())) {
            return first.equals(second);
        }
        try {
            for (Field captured : first.getClass().getDeclaredFields()) {
                captured.setAccessible(true);
                Object one = captured.get(first);
                Object other = captured.get(second);
                if (captured.getType().isPrimitive() ? !Objects.equals(one, other) : one != other) {
                    return false;
                }
            }
            return true;
        } catch (IllegalAccessException | InaccessibleObjectException _) {
            return first.equals(second);
        }
    }

    /** Returns the newer runners of the same job that take this runner's place. */
    Stream<LocalRunner> successorsOf(LocalRunner runner) {
        List<LocalRunner> ofJob = runners.getOrDefault(runner.name, List.of());
        return ofJob.stream()
                .skip(ofJob.indexOf(runner) + 1L)
                .filter(newer -> newer.isServing() && newer.conflict() == null);
    }

    /** Returns why a runner that was refused must propose nothing: the job still has the other owner. Otherwise null. */
    @Nullable
    Refusal checkJoin(LocalRunner runner) {
        Refusal refusal = foreignOwner(runner).map(View.ForeignOwner::refusal).orElse(null);
        if (refusal != null && nextConflictErrorAt.containsKey(runner.name)) {
            return refusal;
        }
        if (nextConflictErrorAt.remove(runner.name) != null) {
            LOG.info("No other application owns {} any more, so this node will run it", JobRow.named(runner.name));
        }
        return null;
    }

    void remove(LocalRunner runner) {
        nextConflictErrorAt.remove(runner.name);
        runners.computeIfPresent(runner.name, (_, ofJob) -> {
            ofJob.remove(runner);
            return ofJob.isEmpty() ? null : ofJob;
        });
        slots.forget(runner);
        neverJoined.remove(runner);
        stopClockIfUnused();
    }

    /** Returns the voters' Unix milliseconds for another recipe; empty until they have been measured. */
    public OptionalLong readClock() {
        clockLent = true;
        clock.start();
        return clock.isKnown() ? OptionalLong.of(clock.now()) : OptionalLong.empty();
    }

    /** Lets the measurements stop until the next {@link #readClock}. */
    public void releaseClock() {
        clockLent = false;
        stopClockIfUnused();
    }

    /** See {@link Query.Time}. */
    public Answer timeForClient() {
        if (clientClockEnd != null) {
            clientClockEnd.cancel();
        }
        clientClockEnd = process.scheduler().after(CLIENT_CLOCK_NANOS, () -> {
            clientClockEnd = null;
            stopClockIfUnused();
        });
        clock.start();
        return clock.isKnown() ? Answer.of(clock.measured()) : Answer.NONE;
    }

    private void stopClockIfUnused() {
        if (runners.isEmpty() && !clockLent && clientClockEnd == null) {
            clock.stop();
        }
    }

    /**
     * Runs the action once this process's runners of the job have joined, or at the deadline. So a call right after {@code
     * run} finds the job. The actions for one job keep their order.
     */
    void afterJoins(String name, long untilNanos, Runnable action) {
        Deferred earlier = deferred.get(name);
        if (earlier != null) {
            earlier.actions().add(action);
        } else if (awaitsJoin(name)) {
            Scheduler.Alarm deadline = process.scheduler().at(untilNanos, () -> runDeferred(name));
            deferred.put(name, new Deferred(new ArrayList<>(List.of(action)), deadline));
        } else {
            action.run();
        }
    }

    private boolean awaitsJoin(String name) {
        return !nextConflictErrorAt.containsKey(name)
                && runners.getOrDefault(name, List.of()).stream().anyMatch(LocalRunner::isJoining);
    }

    void checkDeferredSoon(String name) {
        if (deferred.containsKey(name)) {
            process.scheduler().after(0, () -> {
                if (!awaitsJoin(name)) {
                    runDeferred(name);
                }
            });
        }
    }

    private void runDeferred(String name) {
        Deferred due = deferred.remove(name);
        if (due != null) {
            due.deadline().cancel();
            due.actions().forEach(Runnable::run);
        }
    }

    void warnOfDelay(LocalRunner runner, Throwable cause) {
        String name = runner.name;
        Optional<View.ForeignOwner> lapsing = foreignOwner(runner).filter(View.ForeignOwner::mayLapse);
        long now = process.scheduler().now();
        if (!(cause instanceof NameConflictException)) {
            warnOfDelay(name, String.valueOf(cause.getMessage()));
        } else if (!nextConflictErrorAt.containsKey(name) && lapsing.isPresent()) {
            // The session of a killed instance outlives it, so this may be no conflict.
            nextConflictErrorAt.put(name, now + 2 * process.settings().lease().toNanos());
            checkDeferredSoon(name);
            LOG.info(
                    "This node stands by for {} until the sessions of application {} have ended",
                    JobRow.named(name),
                    Checks.quote(lapsing.get().owner()));
        } else if (now >= nextConflictErrorAt.getOrDefault(name, now)) {
            nextConflictErrorAt.put(name, now + CONFLICT_GAP_NANOS);
            checkDeferredSoon(name);
            LOG.error("This node does not run {}. {}", JobRow.named(name), cause.getMessage());
        }
    }

    /** Thousands of jobs may have the same problem, so the node logs only one of them at a time. */
    void warnOfDelay(String name, String problem) {
        long now = process.scheduler().now();
        if (now >= nextWarningAt) {
            nextWarningAt = now + WARNING_GAP_NANOS;
            LOG.warn(
                    "This {} cannot run {} yet, and keeps trying: {}",
                    process.host().kind().noun,
                    JobRow.named(name),
                    problem);
        }
    }

    @Override
    public void afterRecord() {
        clock.afterRecord();
    }

    @Override
    public void onClose(NodeClosedException closed) {
        all().forEach(LocalRunner::onNodeClosed);
        List.copyOf(deferred.keySet()).forEach(this::runDeferred);

        clock.stop();
    }
}
