package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.NotAppliedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.Limits;
import io.zab.recipes.Overview;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.process.job.LocalRunner;
import io.zab.recipes.job.JobStatus.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class JobScenarioTest {
    private static final Schedule TEN_SECONDS = Schedule.every(Duration.ofSeconds(10));
    private static final JobOptions DEFAULTS = JobOptions.defaults();
    private static final JobOptions REPLACING = DEFAULTS.replaceRunner(true);

    private ScriptedCluster cluster = new ScriptedCluster();
    private ScriptedJob job = new ScriptedJob(cluster);

    private static Schedule schedule(Function<Instant, Optional<Instant>> next) {
        return new Schedule() {
            @Override
            public Optional<Instant> next(Instant after) {
                return next.apply(after);
            }

            @Override
            public String description() {
                return "custom";
            }
        };
    }

    @Test
    void eachOccurrenceStartsOnceAndCostsTwoRecords() {
        job.deployEverywhere(TEN_SECONDS, DEFAULTS);
        job.advanceTo(5);
        int records = cluster.logSize();
        job.advanceTo(35);

        assertThat(job.seconds()).containsExactly(10L, 20L, 30L);
        assertThat(job.starts)
                .extracting(start -> start.run().token())
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(cluster.logSize() - records).isEqualTo(6);
        JobStatus status = job.status();
        assertThat(status.nodes()).hasSize(3);
        assertThat(status.nextTime()).contains(Instant.parse("2030-01-01T00:00:40Z"));
        assertThat(status.lastRun().orElseThrow().outcome()).contains(Outcome.SUCCEEDED);
        assertThat(status.runs(Outcome.SUCCEEDED)).isEqualTo(3);
    }

    @Test
    void idleJobsOnlyCompareClocksEveryTenMinutes() {
        job.deployEverywhere(Schedule.every(Duration.ofDays(1)), DEFAULTS);
        job.advanceTo(5);
        int records = cluster.logSize();

        job.advanceTo(595);
        assertThat(cluster.logSize()).isEqualTo(records);
        job.advanceTo(610);
        assertThat(cluster.logSize() - records).isBetween(4, 12);
    }

    @Test
    void longRunDelaysTheNextOneAndOnlyTheLatestMissedOccurrenceRuns() {
        job.returnsAtOnce = false;
        job.deployEverywhere(TEN_SECONDS, DEFAULTS);
        job.advanceTo(45);
        assertThat(job.seconds()).containsExactly(10L);

        job.last().end().accept(null);
        cluster.run();
        assertThat(job.seconds()).containsExactly(10L, 40L);
        assertThat(job.starts.get(0).run().isValid()).isFalse();
    }

    private void missOccurrencesFrom20To50(JobOptions options) {
        LocalRunner runner = job.deploy(2, TEN_SECONDS, options);
        job.advanceTo(15);
        cluster.await(runner.stop());
        job.advanceTo(55);
        job.deploy(2, TEN_SECONDS, options);
        job.advanceTo(65);
    }

    @Test
    void catchUpRunsTheLatestMissedOccurrencesInOrder() {
        missOccurrencesFrom20To50(DEFAULTS.catchUp(3));
        assertThat(job.seconds()).containsExactly(10L, 30L, 40L, 50L, 60L);
    }

    @Test
    void occurrencesThatCannotStartInTimeAreSkipped() {
        missOccurrencesFrom20To50(DEFAULTS.catchUp(3).startWithin(Duration.ofSeconds(2)));
        assertThat(job.seconds()).containsExactly(10L, 60L);
    }

    private ScriptedJob.Start cutOffDuringARun(JobOptions options) {
        job.returnsAtOnce = false;
        job.deploy(2, TEN_SECONDS, options);
        job.advanceTo(11);
        job.deploy(3, TEN_SECONDS, options);
        job.returnsAtOnce = true;
        cluster.node(2).connected = false;
        return job.last();
    }

    @Test
    void lostRunIsInterruptedAndNotRepeated() {
        ScriptedJob.Start lost = cutOffDuringARun(DEFAULTS);
        CompletableFuture<Void> loss = lost.run().hold().lost();
        job.advanceTo(19);

        assertThat(loss).isDone();
        assertThat(job.interrupts).isEqualTo(1);
        assertThat(job.status().lastRun().orElseThrow().outcome()).contains(Outcome.INTERRUPTED);
        job.advanceTo(25);
        assertThat(job.seconds()).containsExactly(10L, 20L);
    }

    @Test
    void lostRunIsRepeatedWithAHigherTokenIfTheOptionsSaySo() {
        ScriptedJob.Start lost = cutOffDuringARun(DEFAULTS.retriesAfterCrash(1));
        job.advanceTo(19);

        assertThat(job.seconds()).containsExactly(10L, 10L);
        assertThat(job.last().run().attempt()).isEqualTo(2);
        assertThat(job.last().run().token()).isGreaterThan(lost.run().token());
    }

    @Test
    void retryThatCannotStartInTimeIsSkipped() {
        cutOffDuringARun(DEFAULTS.retriesAfterCrash(1).startWithin(Duration.ofSeconds(15)));
        cluster.await(job.control().pause());
        job.advanceTo(45);
        cluster.await(job.control().resume());
        job.advanceTo(51);

        assertThat(job.seconds()).containsExactly(10L, 50L);
    }

    @Test
    void runThatIsTriggeredDuringAPauseReplacesTheRetry() {
        cutOffDuringARun(DEFAULTS.retriesAfterCrash(1));
        cluster.await(job.control().pause());
        job.advanceTo(25);
        cluster.await(job.control().trigger());
        cluster.await(job.control().resume());
        job.advanceTo(31);

        assertThat(job.seconds()).containsExactly(10L, 25L, 30L);
    }

    @Test
    void knownJobGetsItsRunnerBackWhileTheMemoryBudgetIsUsedUp() {
        // Later versions keep a reserve for jobs, which the configuration store cannot use up.
        cluster = ScriptedCluster.withRulesOf(2);
        job = new ScriptedJob(cluster);
        LocalRunner runner = job.deploy(1, TEN_SECONDS, DEFAULTS);
        job.advanceTo(1);
        cluster.await(runner.stop());
        cluster.node(2).connected = false;
        cluster.node(3).connected = false;
        useUpMemoryBudget();

        job.deploy(1, TEN_SECONDS, DEFAULTS);
        cluster.zab(1).job("new", TEN_SECONDS, DEFAULTS).launchWith(job.starter(1));

        assertThat(job.status().nodes()).containsExactly(cluster.peer(1));
        assertThat(cluster.await(cluster.zab(1).jobControl("new").status())).isEmpty();
    }

    /** Rollbacks are charged in full but share their value, which saves heap. */
    private void useUpMemoryBudget() {
        ConfigStore store = cluster.zab(1).config();
        for (int size = Limits.VALUE_BYTES, keys = 0; size > 0; keys++) {
            String key = "k" + keys;
            CompletableFuture<Long> put = store.put(key, new byte[size]);
            cluster.advanceUntil(put);
            size = put.isCompletedExceptionally() ? size / 2 : size;
            for (int version = 1; version < Limits.KEY_VERSIONS && !put.isCompletedExceptionally(); version++) {
                long revision = store.getLocal(key).join().orElseThrow().revision();
                cluster.advanceUntil(store.rollback(key, put.join(), revision));
            }
        }
    }

    @Test
    void runnerRejoinsAfterALostSessionOnlyOnceItsTaskHasReturned() {
        ScriptedJob.Start lost = cutOffDuringARun(DEFAULTS);
        job.advanceTo(19);
        cluster.node(2).connected = true;
        job.advanceTo(25);
        assertThat(job.status().nodes()).containsExactly(cluster.peer(3));

        lost.end().accept(null);
        job.advanceTo(28);
        assertThat(job.status().nodes()).containsExactly(cluster.peer(2), cluster.peer(3));
    }

    @Test
    void failedRunIsRecordedAndTheNextOccurrenceRuns() {
        job.returnsAtOnce = false;
        job.deployEverywhere(TEN_SECONDS, DEFAULTS.retriesAfterCrash(1));
        job.advanceTo(11);
        job.last().end().accept(new IOException("disk\n\ud800" + "x".repeat(300)));
        job.advanceTo(21);

        assertThat(job.seconds()).containsExactly(10L, 20L);
        assertThat(job.status().lastRun().orElseThrow().failure().orElseThrow())
                .startsWith("java.io.IOException: disk ?x")
                .hasSize(200);
    }

    @Test
    void startThatArrivesInASnapshotStillRuns() throws IOException {
        job.deploy(2, TEN_SECONDS, DEFAULTS);
        job.advanceTo(9);
        cluster.node(2).stalled = true;
        job.advanceTo(10);
        assertThat(job.starts).isEmpty();

        cluster.node(2).catchUpBySnapshot();
        assertThat(job.seconds()).containsExactly(10L);
        assertThat(job.status().runs(Outcome.SUCCEEDED)).isEqualTo(1);
    }

    @Test
    void newScheduleAppliesFromItsFirstNodeAndAnOldNodeThatRestartsDoesNotUndoIt() {
        Schedule newer = Schedule.every(Duration.ofSeconds(4));
        LocalRunner old = job.deploy(2, TEN_SECONDS, DEFAULTS);
        job.advanceTo(17);
        LocalRunner upgraded = job.deploy(3, newer, DEFAULTS);
        job.advanceTo(21);
        cluster.await(old.stop());
        job.deploy(2, TEN_SECONDS, DEFAULTS);
        job.advanceTo(33);
        assertThat(job.seconds()).containsExactly(10L, 20L, 24L, 28L, 32L);
        assertThat(job.status().schedule()).isEqualTo(newer.description());

        cluster.await(upgraded.stop());
        job.advanceTo(51);
        assertThat(job.seconds()).endsWith(32L, 40L, 50L);
    }

    @Test
    void pausedJobRunsOnlyWhenTriggeredAndResumesWithoutCatchingUp() {
        job.deploy(2, TEN_SECONDS, DEFAULTS);
        job.advanceTo(1);
        cluster.await(job.control().pause());
        job.advanceTo(25);
        assertThat(job.status().nextTime()).isEmpty();

        cluster.await(job.control().trigger());
        cluster.await(job.control().resume());
        job.advanceTo(35);
        assertThat(job.seconds()).containsExactly(25L, 30L);
        assertThat(job.starts).extracting(start -> start.run().isTriggered()).containsExactly(true, false);
    }

    @Test
    void triggerRightAfterRunFindsTheJob() {
        job.deploy(1, TEN_SECONDS, DEFAULTS);
        cluster.await(job.control().trigger());
        job.advanceTo(2);

        assertThat(job.starts).hasSize(1);
    }

    @Test
    void commandsForAnUnknownNameFailWithoutARecord() {
        int records = cluster.logSize();
        JobControl typo = job.control();

        for (CompletableFuture<Void> command : List.of(typo.trigger(), typo.pause(), typo.resume(), typo.remove())) {
            assertThatThrownBy(() -> cluster.await(command))
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("there is no job \"report\"");
        }
        assertThat(cluster.await(typo.status())).isEmpty();
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void jobCanBeRemovedOnlyOnceNoNodeRunsIt() {
        cluster.await(cluster.zab(2).lock(ScriptedJob.NAME).acquire());
        long bytes = cluster.usedBytes();
        LocalRunner runner = job.deploy(2, TEN_SECONDS, DEFAULTS);
        job.advanceTo(11);
        assertThatThrownBy(() -> cluster.await(job.control().remove())).hasMessageContaining("a node still runs");

        cluster.await(runner.stop());
        assertThat(job.status().nodes()).isEmpty();
        assertThatThrownBy(() -> cluster.await(job.control().trigger())).hasMessageContaining("no node runs");
        cluster.await(job.control().remove());
        assertThat(cluster.usedBytes()).isEqualTo(bytes);
    }

    @Test
    void stopInterruptsARunAfterTheTimeoutAndKeepsItExclusiveUntilItReturns() {
        job.returnsAtOnce = false;
        LocalRunner runner = job.deploy(2, TEN_SECONDS, DEFAULTS);
        job.advanceTo(11);
        job.deploy(3, TEN_SECONDS, DEFAULTS);
        CompletableFuture<Void> stopped = runner.stop();
        job.advanceTo(20);
        assertThat(job.interrupts).isZero();
        assertThat(stopped).isNotDone();
        job.advanceTo(25);
        assertThat(job.interrupts).isEqualTo(1);
        assertThat(job.starts).hasSize(1);

        assertThat(stopped).isDone();

        job.last().end().accept(null);
        cluster.run();
        assertThat(job.status().runs(Outcome.INTERRUPTED)).isEqualTo(1);
        assertThat(job.last().node()).isEqualTo(3);
    }

    @Test
    void scheduleThatMisbehavesAtFirstIsRejected() {
        for (Schedule bad : List.of(schedule(Optional::of), schedule(_ -> null))) {
            assertThatThrownBy(() -> job.deploy(1, bad, DEFAULTS))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("The schedule \"custom\" of job \"report\" is invalid");
        }
    }

    @Test
    void scheduleThatThrowsLaterIsAskedAgainEachSecond() {
        AtomicInteger failures = new AtomicInteger();
        Instant broken = ScriptedCluster.START.plusSeconds(15);
        job.deploy(
                1,
                schedule(after -> {
                    if (cluster.time().isAfter(broken) && failures.incrementAndGet() <= 3) {
                        throw new AssertionError("expected by the test");
                    }
                    return TEN_SECONDS.next(after);
                }),
                DEFAULTS);
        job.advanceTo(21);
        assertThat(failures).hasValue(2);

        job.advanceTo(31);
        assertThat(job.seconds()).containsExactly(10L, 20L, 30L);
    }

    @Test
    void scheduleThatEndsHasNoNextTime() {
        Instant once = ScriptedCluster.START.plusSeconds(3).plusNanos(1);
        job.deployEverywhere(schedule(after -> Optional.of(after.isBefore(once) ? once : Instant.MAX)), DEFAULTS);
        job.advanceTo(10);

        assertThat(job.seconds()).containsExactly(3L);
        assertThat(job.status().nextTime()).isEmpty();
    }

    @Test
    @Tag("integration")
    void tenThousandJobsThatAreDueTogetherRunOnceEachAndAtMost256AtATime() {
        job.returnsAtOnce = false;
        for (int number = 0; number < 10_000; number++) {
            cluster.zab(2).job("job-" + number, TEN_SECONDS, DEFAULTS).launchWith(job.starter(2));
        }
        job.advanceTo(11);
        assertThat(job.starts).hasSize(256);

        job.returnsAtOnce = true;
        List.copyOf(job.starts).forEach(start -> start.end().accept(null));
        job.advanceTo(15);
        assertThat(job.starts).hasSize(10_000);
        Overview overview = cluster.zab(3).overviewOf(Namespace.NONE, null);
        assertThat(overview.jobTotals().runs(Outcome.SUCCEEDED)).isEqualTo(10_000);
        assertThat(overview.jobs()).hasSize(Overview.ENTRIES_MAX);
        assertThat(overview.truncated()).isTrue();
    }

    @Test
    void fixedDelayCountsFromTheEndOfTheLastRunOnAnyNode() {
        job.returnsAtOnce = false;
        List<LocalRunner> runners = job.deployEverywhere(Schedule.fixedDelay(Duration.ofSeconds(5)), DEFAULTS);
        job.advanceTo(12);
        job.last().end().accept(null);
        cluster.await(runners.get(job.last().node() - 1).stop());
        job.advanceTo(30);
        assertThat(job.seconds()).containsExactly(0L, 17L);
    }

    @Test
    void fixedDelayContinuesAfterACrash() {
        job.returnsAtOnce = false;
        Schedule delayed = Schedule.fixedDelay(Duration.ofSeconds(5));
        job.deploy(2, delayed, DEFAULTS);
        job.advanceTo(10);
        job.deploy(3, delayed, DEFAULTS);
        cluster.restart(2);
        job.advanceTo(30);
        assertThat(job.seconds()).containsExactly(0L, 19L);
    }

    @Test
    void initialDelayPostponesTheFirstRun() {
        job.deploy(1, Schedule.fixedDelay(Duration.ofSeconds(5)), DEFAULTS.initialDelay(Duration.ofSeconds(7)));
        job.advanceTo(13);
        assertThat(job.seconds()).containsExactly(7L, 12L);
    }

    @Test
    void newestRunnerOfANodeWinsAlsoWithAnEarlierSchedule() {
        ScriptedJob newest = new ScriptedJob(cluster);
        job.deploy(1, TEN_SECONDS, DEFAULTS);
        job.advanceTo(11);
        job.deploy(1, Schedule.every(Duration.ofSeconds(4)), REPLACING);
        job.advanceTo(17);
        LocalRunner runner = newest.deploy(1, TEN_SECONDS, REPLACING);
        job.advanceTo(33);
        assertThat(job.seconds()).containsExactly(10L, 12L, 16L);
        assertThat(newest.seconds()).containsExactly(20L, 30L);

        cluster.await(runner.stop());
        job.advanceTo(37);
        assertThat(job.seconds()).endsWith(36L);
    }

    @Test
    void replacedRunnerLogsAnErrorOnlyIfItStaysOpen() {
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            LocalRunner stopped = job.deploy(1, TEN_SECONDS, DEFAULTS);
            job.deploy(1, Schedule.every(Duration.ofSeconds(7)), REPLACING);
            cluster.await(stopped.stop());
            job.deploy(1, Schedule.every(Duration.ofSeconds(4)), REPLACING);
            job.advanceTo(9);
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .filteredOn(line -> line.getLevel().equals(Level.ERROR))
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(text -> text.contains("several runners"))
                .singleElement()
                .asString()
                .contains(ScriptedJob.NAME, "every PT7S");
    }

    @Test
    void replacedRunnerFinishesItsRunBeforeTheNewerOneStarts() {
        ScriptedJob newer = new ScriptedJob(cluster);
        job.returnsAtOnce = false;
        job.deploy(1, TEN_SECONDS, DEFAULTS);
        job.advanceTo(11);
        newer.deploy(1, TEN_SECONDS, REPLACING);
        job.advanceTo(21);
        assertThat(job.last().run().isValid()).isTrue();
        assertThat(newer.starts).isEmpty();

        job.last().end().accept(null);
        job.advanceTo(31);
        assertThat(newer.seconds()).containsExactly(20L, 30L);
    }

    private record Backup(String tenant) implements JobTask {
        @Override
        public void run(JobRun run) {}
    }

    @Test
    void secondTaskOfTheSameClassIsRefusedUnlessItIsEqual() {
        Job nightly = cluster.zab(1).job("nightly", TEN_SECONDS, DEFAULTS);
        nightly.run(new Backup("a"));
        nightly.run(new Backup("a"));

        assertThatThrownBy(() -> nightly.run(new Backup("b")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("nightly", "another task", "replaceRunner(true)");
    }

    private static JobTask report(List<Integer> target, int shard) {
        return _ -> target.add(shard);
    }

    @Test
    void sameLambdaIsRefusedOnlyIfItCapturesOtherValues() {
        Job nightly = cluster.zab(1).job("nightly", TEN_SECONDS, DEFAULTS);
        List<Integer> target = new ArrayList<>();
        nightly.run(report(target, 1000));
        nightly.run(report(target, 1000));

        assertThatThrownBy(() -> nightly.run(report(target, 1001))).hasMessageContaining("another task");
        assertThatThrownBy(() -> nightly.run(report(new ArrayList<>(), 1000))).hasMessageContaining("another task");
    }

    @Test
    void secondScheduleOrTaskOnOneNodeIsRefusedUntilTheFirstStops() {
        Schedule other = Schedule.every(Duration.ofSeconds(7));
        LocalRunner first = job.deploy(1, TEN_SECONDS, DEFAULTS);
        assertThatThrownBy(() -> job.deploy(1, other, DEFAULTS))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("every PT10S");
        assertThatThrownBy(() -> cluster.zab(1)
                        .job(ScriptedJob.NAME, TEN_SECONDS, DEFAULTS)
                        .run(_ -> {}))
                .hasMessageContaining("another task");
        job.advanceTo(11);
        assertThat(job.seconds()).containsExactly(10L);

        var _ = first.stop();
        job.deploy(1, other, DEFAULTS);
        job.advanceTo(18);
        assertThat(job.starts).hasSize(2);
    }

    @Test
    void callersTimeoutReplacesThatOfAStopInProgress() {
        job.returnsAtOnce = false;
        LocalRunner runner = job.deploy(1, TEN_SECONDS, DEFAULTS);
        job.advanceTo(11);
        var _ = runner.stop();
        runner.stopWithin(Duration.ofSeconds(30));
        job.advanceTo(40);
        assertThat(job.interrupts).isZero();
        job.advanceTo(42);
        assertThat(job.interrupts).isOne();
    }
}
