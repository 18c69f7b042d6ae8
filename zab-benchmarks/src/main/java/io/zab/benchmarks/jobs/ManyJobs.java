package io.zab.benchmarks.jobs;

import io.zab.benchmarks.cluster.ApplicationCluster;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Registers the same jobs on three nodes, changes the leader, lets all jobs fall due together, and stops them. */
final class ManyJobs {
    private static final Duration PERIOD = Duration.ofDays(36_500);
    private static final int READS_MAX = 500;

    /** Times are in milliseconds. */
    record Result(double register, double registerCpu, double run, double stop, long lostSessions) {}

    private static final class MovableClock extends Clock {
        volatile Duration ahead = Duration.ZERO;

        @Override
        public Instant instant() {
            return Instant.now().plus(ahead);
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            throw new UnsupportedOperationException("The recipes use no time zone");
        }
    }

    private ManyJobs() {}

    static Result measure(Path directory, int jobs) throws Exception {
        MovableClock clock = new MovableClock();
        try (ApplicationCluster cluster = ApplicationCluster.start(
                directory, Cluster.NODES, false, CoordinationOptions.defaults().clock(clock))) {
            List<ZabMember> members = cluster.members();
            Coordination reader = members.get(0).recipes();
            // The first job may have to activate a version of the recipes, which would flatter the ratio.
            Waits.get(reader.job("first", Schedule.every(PERIOD)).pause());
            AtomicInteger runs = new AtomicInteger();
            List<JobRunner> runners = new ArrayList<>();
            double cpu = cpuMillis();
            double began = millis();
            for (int job = 0; job < jobs; job++) {
                for (ZabMember member : members) {
                    runners.add(member.recipes()
                            .job(name(job), Schedule.every(PERIOD))
                            .run(run -> runs.incrementAndGet()));
                }
            }
            awaitAll(
                    reader,
                    jobs,
                    "is planned",
                    job -> job.nodes().size() == Cluster.NODES && job.nextTime().isPresent());
            double register = millis() - began;
            double registerCpu = cpuMillis() - cpu;

            members.get(0).yieldTo(members.get(1).node().status().id());
            clock.ahead = PERIOD;
            Waits.until("a job runs", () -> runs.get() > 0);
            began = millis();
            awaitAll(reader, jobs, "has run", job -> job.lastRun().isPresent());
            double run = millis() - began;

            began = millis();
            Waits.get(CompletableFuture.allOf(
                    runners.stream().map(JobRunner::stop).toArray(CompletableFuture<?>[]::new)));
            if (runs.get() > jobs || (runs.get() < jobs && cluster.lostSessions() == 0)) {
                throw new IllegalStateException(jobs + " jobs had " + runs + " runs");
            }
            return new Result(register, registerCpu, run, millis() - began, cluster.lostSessions());
        }
    }

    private static void awaitAll(Coordination reader, int jobs, String what, Predicate<JobStatus> condition)
            throws Exception {
        for (int end = jobs; end > 0; end -= READS_MAX) {
            List<String> names = IntStream.range(Math.max(0, end - READS_MAX), end)
                    .mapToObj(ManyJobs::name)
                    .toList();
            // Polling only one job at first keeps the cost of the wait out of the measurement.
            List<String> last = List.of(name(end - 1));
            Waits.until(
                    "each job " + what, () -> allMatch(reader, last, condition) && allMatch(reader, names, condition));
        }
    }

    private static boolean allMatch(Coordination reader, List<String> names, Predicate<JobStatus> condition) {
        var reads = names.stream().map(name -> reader.jobControl(name).status()).toList();
        return reads.stream().allMatch(read -> read.join().filter(condition).isPresent());
    }

    private static String name(int job) {
        return "job-" + job;
    }

    private static double millis() {
        return System.nanoTime() / 1e6;
    }

    private static double cpuMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e6;
    }
}
