package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The runners of all jobs. Each is a claim, and is indexed by its job and its schedule. */
final class JobRunners {
    /** A client needs a second runner of a job only while that replaces the first. */
    private static final int RUNNERS_PER_CLIENT_MAX = 16;

    record Runner(String name, String schedule) {
        long charge() {
            return Charges.ofRow(name) + Charges.ofRow(schedule);
        }
    }

    final Table<ClaimId, Runner> rows = new Table<>(
            ClaimId.CODEC, Codec.records(Runner.class), (_, runner) -> runner.charge(), (_, row) -> row.name());
    /** The runners of each job that has any, by schedule. */
    private final Map<String, TreeMap<String, RunnerOrder>> deployed = new HashMap<>();

    private final ReplicatedState state;

    JobRunners(ReplicatedState state) {
        this.state = state;
    }

    /** Adds a runner, and marks it and those whose place changes. */
    void add(ClaimId claim, Runner runner, JobState part) {
        rows.put(claim, runner);
        index(claim, runner, part, state::markChanged);
        state.markChanged(claim);
    }

    private void index(ClaimId claim, Runner runner, JobState part, Consumer<ClaimId> moved) {
        deployed.computeIfAbsent(runner.name(), _ -> new TreeMap<>())
                .computeIfAbsent(runner.schedule(), _ -> new RunnerOrder(runner.name()))
                .add(claim, moved);
        state.registerClaim(claim, part);
    }

    void reindex(JobState part) {
        deployed.clear();
        rows.rows().forEach(row -> index(row.key(), row.value(), part, _ -> {}));
    }

    /** Removes a runner, and marks those whose place changes. */
    void remove(ClaimId claim) {
        Runner runner = Objects.requireNonNull(rows.remove(claim));
        deployed.computeIfPresent(runner.name(), (_, bySchedule) -> {
            bySchedule.computeIfPresent(runner.schedule(), (_, order) -> {
                order.remove(claim, state::markChanged);
                return order.claims().isEmpty() ? null : order;
            });
            return bySchedule.isEmpty() ? null : bySchedule;
        });
        state.unregisterClaim(claim);
    }

    /** Returns the number of jobs that have a runner. */
    int deployedCount() {
        return deployed.size();
    }

    boolean isDeployed(String name) {
        return deployed.containsKey(name);
    }

    /** Returns the number of different schedules among the runners of a deployed job. */
    int scheduleCount(String name) {
        return Objects.requireNonNull(deployed.get(name)).size();
    }

    /**
     * Returns the newest schedule that has a runner. A schedule keeps its rank when its runners come and go, so an old
     * node that restarts during a deploy does not bring the old schedule back.
     */
    String scheduleInForce(String name, JobRow job) {
        TreeMap<String, RunnerOrder> bySchedule = deployed.get(name);
        if (bySchedule == null) {
            return job.agenda().schedule();
        }
        return job.schedules().stream()
                .filter(bySchedule::containsKey)
                .findFirst()
                .orElse(bySchedule.firstKey());
    }

    /** Returns a runner's place among those with its schedule, from 0. */
    int placeOf(ClaimId claim) {
        Runner runner = rows.require(claim);
        return Objects.requireNonNull(schedulesOf(runner.name()).get(runner.schedule()))
                .placeOf(claim);
    }

    private Map<String, RunnerOrder> schedulesOf(String name) {
        Map<String, RunnerOrder> bySchedule = deployed.get(name);
        return bySchedule == null ? Map.of() : bySchedule;
    }

    /** Returns the runners of a job in the order of their schedules and claims, on which replicated rules may depend. */
    List<ClaimId> of(String name) {
        return schedulesOf(name).values().stream()
                .flatMap(order -> order.claims().stream().sorted())
                .toList();
    }

    /** Makes the job's runners read their views again. */
    void markChanged(String name) {
        schedulesOf(name).values().forEach(order -> order.claims().forEach(state::markChanged));
    }

    /** Limits the runners that one client has of a job, because each change of the job sends a view to each. */
    @Nullable
    Refusal checkClientLimit(String name) {
        if (!Peers.isClient(state.proposer())) {
            return null;
        }
        int own = 0;
        for (Session session : state.sessions().of(state.proposer())) {
            for (RunnerOrder order : schedulesOf(name).values()) {
                own += order.countOf(session.id());
            }
        }
        return own < RUNNERS_PER_CLIENT_MAX
                ? null
                : Refusal.limit("this client has " + own + " runners of " + JobRow.named(name)
                        + ", which is the limit. Close some");
    }
}
