package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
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
            ClaimId.CODEC, Codec.records(Runner.class), (claim, runner) -> runner.charge(), (claim, row) -> row.name());
    /** The runners of each job that has any, by schedule. */
    private final Map<String, TreeMap<String, TreeSet<ClaimId>>> deployed = new HashMap<>();

    private final ReplicatedState state;

    JobRunners(ReplicatedState state) {
        this.state = state;
    }

    void add(ClaimId claim, Runner runner, JobState part) {
        rows.put(claim, runner);
        index(claim, runner, part);
    }

    private void index(ClaimId claim, Runner runner, JobState part) {
        deployed.computeIfAbsent(runner.name(), name -> new TreeMap<>())
                .computeIfAbsent(runner.schedule(), schedule -> new TreeSet<>())
                .add(claim);
        state.registerClaim(claim, part);
    }

    void reindex(JobState part) {
        deployed.clear();
        rows.rows().forEach(row -> index(row.key(), row.value(), part));
    }

    Runner remove(ClaimId claim) {
        Runner runner = Objects.requireNonNull(rows.remove(claim));
        deployed.computeIfPresent(runner.name(), (name, bySchedule) -> {
            bySchedule.computeIfPresent(runner.schedule(), (schedule, claims) -> {
                claims.remove(claim);
                return claims.isEmpty() ? null : claims;
            });
            return bySchedule.isEmpty() ? null : bySchedule;
        });
        state.unregisterClaim(claim);
        return runner;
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
        TreeMap<String, TreeSet<ClaimId>> bySchedule = deployed.get(name);
        if (bySchedule == null) {
            return job.agenda().schedule();
        }
        return job.schedules().stream()
                .filter(bySchedule::containsKey)
                .findFirst()
                .orElse(bySchedule.firstKey());
    }

    /** Returns a runner's place among those with its schedule, from 0. Different jobs have different first runners. */
    int placeOf(ClaimId claim) {
        Runner runner = rows.require(claim);
        TreeSet<ClaimId> peers = Objects.requireNonNull(
                Objects.requireNonNull(deployed.get(runner.name())).get(runner.schedule()));
        return Math.floorMod(peers.headSet(claim).size() + runner.name().hashCode(), peers.size());
    }

    List<ClaimId> of(String name) {
        TreeMap<String, TreeSet<ClaimId>> bySchedule = deployed.get(name);
        return bySchedule == null
                ? List.of()
                : bySchedule.values().stream().flatMap(TreeSet::stream).toList();
    }

    /** Makes the job's runners read their views again. */
    void markChanged(String name) {
        of(name).forEach(state::markChanged);
    }

    /** Limits the runners that one client has of a job, because each change of the job sends a view to each. */
    @Nullable
    Refusal checkClientLimit(String name) {
        if (!Peers.isClient(state.proposer())) {
            return null;
        }
        long own = of(name).stream().filter(state::mayUse).count();
        return own < RUNNERS_PER_CLIENT_MAX
                ? null
                : Refusal.limit("this client has " + own + " runners of " + JobRow.named(name)
                        + ", which is the limit. Close some");
    }
}
