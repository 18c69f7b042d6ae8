package io.zab.recipes.internal.format;

import io.zab.PeerId;
import io.zab.recipes.job.JobStatus;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Presents a {@link JobRow} to the application. */
public record StatusView(String name, JobRow job, String schedule, SortedSet<PeerId> nodes) implements JobStatus {
    public StatusView {
        nodes = Collections.unmodifiableSortedSet(nodes);
    }

    private static Optional<Instant> instant(long time) {
        return time == JobRow.NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(time));
    }

    @Override
    public boolean isPaused() {
        return job.agenda().paused();
    }

    @Override
    public boolean isTriggered() {
        return job.agenda().triggered();
    }

    @Override
    public Optional<Instant> nextTime() {
        boolean planned =
                !isPaused() && !nodes.isEmpty() && schedule.equals(job.agenda().schedule());
        return planned ? instant(job.agenda().next()) : Optional.empty();
    }

    @Override
    public Optional<Run> currentRun() {
        return job.current().exists() ? Optional.of(new RunView(job.current(), null)) : Optional.empty();
    }

    @Override
    public Optional<Run> lastRun() {
        return job.past().run().exists() ? Optional.of(new RunView(job.past().run(), job.past())) : Optional.empty();
    }

    @Override
    public Optional<Instant> lastSuccessTime() {
        return instant(job.past().succeededAt());
    }

    @Override
    public long runs(Outcome outcome) {
        return job.past().count(outcome);
    }

    @Override
    public String toString() {
        return "JobStatus[name=" + Checks.quote(name) + ", schedule=" + Checks.quote(schedule) + ", nodes=" + nodes
                + ", paused=" + isPaused() + ", next=" + nextTime().orElse(null) + ", current="
                + currentRun().orElse(null) + ", last=" + lastRun().orElse(null) + "]";
    }

    /** @param end null while it is running */
    private record RunView(JobRow.Run run, JobRow.@Nullable Past end) implements Run {
        @Override
        public Instant scheduledTime() {
            return Instant.ofEpochMilli(run.occurrence());
        }

        @Override
        public Instant startTime() {
            return Instant.ofEpochMilli(run.startedAt());
        }

        @Override
        public Optional<Instant> endTime() {
            return end == null ? Optional.empty() : instant(end.endedAt());
        }

        @Override
        public PeerId node() {
            return Peers.label(run.peer());
        }

        @Override
        public long token() {
            return run.token();
        }

        @Override
        public int attempt() {
            return run.attempt();
        }

        @Override
        public boolean isTriggered() {
            return run.triggered();
        }

        @Override
        public Optional<Outcome> outcome() {
            return Optional.ofNullable(end).map(JobRow.Past::outcome);
        }

        @Override
        public Optional<String> failure() {
            return Optional.ofNullable(end).map(JobRow.Past::failure).filter(text -> !text.isEmpty());
        }

        @Override
        public String toString() {
            return "Run[scheduled=" + scheduledTime() + ", node=" + node() + ", attempt=" + attempt() + ", "
                    + (end == null ? "RUNNING" : end.outcome()) + "]";
        }
    }

    public static JobStatus of(View.JobInfo info, Namespace namespace) {
        return new StatusView(
                namespace.local(info.name()), info.job(), info.scheduleInForce(), new TreeSet<>(info.nodes()));
    }
}
