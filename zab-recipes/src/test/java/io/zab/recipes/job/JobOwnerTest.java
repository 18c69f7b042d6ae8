package io.zab.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.DeadlinePassedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Origin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class JobOwnerTest {
    private static final Schedule OFTEN = Schedule.every(Duration.ofSeconds(10));
    private static final Schedule DAILY = Schedule.every(Duration.ofDays(1));
    private static final JobOptions DEFAULTS = JobOptions.defaults();

    private ScriptedCluster cluster = new ScriptedCluster();
    private ScriptedJob job = new ScriptedJob(cluster);

    private JobRunner deploy(int node, String name, String formerName, Schedule schedule) {
        cluster.zab(node).process().setApplication(new Application(name, formerName, ""));
        JobRunner runner = job.deploy(node, schedule, DEFAULTS);
        cluster.advance(Duration.ofSeconds(1));
        return runner;
    }

    private List<Integer> nodes() {
        return job.status().nodes().stream().map(cluster::idOf).sorted().toList();
    }

    @Test
    void secondApplicationIsRefusedWithBothNamesAndStopsProposing() {
        deploy(1, "carts", "", OFTEN);
        deploy(2, "invoices", "", DAILY);
        int records = cluster.logSize();
        job.advanceTo(9);
        assertThat(cluster.logSize()).isEqualTo(records);

        Job foreign = cluster.zab(2).job(ScriptedJob.NAME, DAILY, DEFAULTS);
        assertThatThrownBy(() -> cluster.await(foreign.pause()))
                .hasCauseInstanceOf(NameConflictException.class)
                .hasMessageContainingAll("\"report\"", "\"carts\"", "\"invoices\"");
        job.advanceTo(21);
        assertThat(job.seconds()).containsExactly(10L, 20L);
    }

    @Test
    void ownerWithoutInstancesKeepsItsJobUntilItIsRemoved() throws IOException {
        cluster.await(deploy(1, "carts", "", OFTEN).stop());
        cluster.node(2).catchUpBySnapshot();
        deploy(2, "invoices", "", OFTEN);
        assertThat(nodes()).isEmpty();
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());

        cluster.await(job.control().remove());
        job.advanceTo(9);
        assertThat(nodes()).containsExactly(2);
    }

    @Test
    void formerNameSharesTheJobUntilTheRenamedApplicationDropsIt() {
        JobRunner old = deploy(1, "carts", "", OFTEN);
        deploy(2, "baskets", "carts", OFTEN);
        cluster.await(old.stop());
        old = deploy(1, "carts", "", OFTEN);
        deploy(3, "baskets", "", OFTEN);
        assertThat(nodes()).containsExactly(1, 2, 3);

        cluster.await(old.stop());
        deploy(1, "carts", "", OFTEN);
        assertThat(nodes()).containsExactly(2, 3);
    }

    @Test
    void unnamedApplicationMayRunAnOwnedJobButNotRedefineIt() {
        deploy(1, "carts", "", OFTEN);
        deploy(2, "", "", OFTEN);
        deploy(3, "", "", DAILY);
        assertThat(nodes()).containsExactly(1, 2);
    }

    @Test
    void lateAnnouncementOfTheApplicationIsNotReportedAsOverload() {
        cluster.await(cluster.zab(2).lock("opens the session").acquire());
        cluster.zab(2).process().setApplication(new Application("carts", "", ""));
        cluster.node(2).rejections = Integer.MAX_VALUE;

        assertThatThrownBy(() -> cluster.await(cluster.zab(2).lock("stock").acquire()))
                .hasCauseInstanceOf(DeadlinePassedException.class)
                .hasMessageContaining("announce its application");
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 3"})
    void upgradeGivesAJobToTheApplicationWhoseScheduleIsInForce(int earlier, int later) {
        cluster = ScriptedCluster.withRulesOf(2);
        job = new ScriptedJob(cluster);
        deploy(earlier, "invoices", "", DAILY);
        deploy(later, "carts", "", OFTEN);
        assertThat(nodes()).hasSize(2);

        cluster.node(later).connected = false;
        cluster.completeUpgrade();
        cluster.await(cluster.zab(earlier).lock("announces first").acquire());
        cluster.node(later).connected = true;
        job.advanceTo(21);
        assertThat(nodes()).containsExactly(later);
        assertThat(job.seconds()).containsExactly(10L, 20L);
    }

    @Test
    void instanceWithANewNamespaceGetsNothingUntilTheOlderOnesHaveGone() {
        deploy(2, "carts", "", OFTEN);
        cluster.zab(3).process().setApplication(new Application("carts", "", "shop"));
        cluster.zab(3).job("shop:report", OFTEN, DEFAULTS).launchWith(job.starter(3));
        assertThatThrownBy(
                        () -> cluster.await(cluster.zab(3).lock("shop:billing").acquire()))
                .hasMessageContainingAll("\"carts\"", "\"shop\"", "peer " + cluster.peer(2));
        job.advanceTo(11);

        cluster.zab(2).process().close("the node is closed");
        cluster.zab(2).process().endSession();
        job.advanceTo(21);
        assertThat(job.starts).extracting(ScriptedJob.Start::node).containsExactly(2, 3);
    }

    @Test
    void jobThatApplicationsSharedBeforeTheUpgradeKeepsItsFailover() {
        cluster = ScriptedCluster.withRulesOf(2);
        job = new ScriptedJob(cluster);
        JobRunner first = deploy(1, "web", "", OFTEN);
        JobRunner second = deploy(2, "worker", "", OFTEN);
        cluster.completeUpgrade();
        job.advanceTo(11);
        assertThat(nodes()).containsExactly(1, 2);

        cluster.await(first.stop());
        cluster.await(second.stop());
        cluster.await(deploy(1, "web", "", OFTEN).stop());
        deploy(2, "worker", "", OFTEN);
        job.advanceTo(21);
        assertThat(job.seconds()).containsExactly(10L, 20L);
    }

    @Test
    void pauseThatRacesARemovalCreatesNoJob() {
        cluster.await(deploy(1, "carts", "", OFTEN).stop());
        var removed = job.control().remove();
        var paused = job.control().pause();
        cluster.await(removed);
        assertThat(cluster.await(job.control().status())).isEmpty();
        assertThat(paused).isCompletedExceptionally();
    }

    private void deployWithDefaultName(int node, String name, Schedule schedule) {
        cluster.zab(node).process().setOrigin(new Origin(false));
        deploy(node, name, "", schedule);
    }

    private void kill(int node) {
        cluster.restart(node);
        cluster.advance(Duration.ofSeconds(7));
    }

    @Test
    void jobFollowsARollingChangeOfADefaultNameAndItsRollback() throws IOException {
        deployWithDefaultName(2, "blue", OFTEN);
        deployWithDefaultName(3, "green", OFTEN);
        job.advanceTo(11);
        assertThat(nodes()).containsExactly(2);
        assertThat(cluster.zab(3).jobs().conflictSinceStart()).isEmpty();

        cluster.node(3).catchUpBySnapshot();
        kill(2);
        deployWithDefaultName(2, "blue", OFTEN);
        job.advanceTo(21);
        kill(3);
        job.advanceTo(31);
        assertThat(job.seconds()).containsExactly(10L, 20L, 30L);
        assertThat(job.starts).extracting(ScriptedJob.Start::node).containsExactly(2, 3, 2);
    }

    @ParameterizedTest
    @CsvSource({"0, INFO INFO", "60, INFO ERROR INFO"})
    void renamedApplicationLogsItsTakeoverAndAnErrorOnlyIfTheOwnerStays(int overlapSeconds, String levels) {
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        try {
            deployWithDefaultName(2, "blue", DAILY);
            deployWithDefaultName(3, "green", DAILY);
            cluster.advance(Duration.ofSeconds(overlapSeconds));
            kill(2);
        } finally {
            logger.setLevel(before);
            logger.detachAppender(lines);
        }
        assertThat(nodes()).containsExactly(3);
        assertThat(lines.list)
                .filteredOn(line -> line.getFormattedMessage().contains(ScriptedJob.NAME))
                .extracting(line -> line.getLevel().toString())
                .containsExactly(levels.split(" "));
    }

    @Test
    void otherScheduleBesideALiveOwnerWithADefaultNameHaltsTheRollout() {
        deployWithDefaultName(2, "carts", OFTEN);
        deployWithDefaultName(3, "invoices", DAILY);
        assertThat(cluster.zab(3).jobs().conflictSinceStart()).isPresent();
    }

    @Test
    void ownerFromVersion3LapsesAfterTheUpgradeAndOnlyForADefaultName() {
        cluster = ScriptedCluster.withRulesOf(3);
        job = new ScriptedJob(cluster);
        deployWithDefaultName(2, "blue", OFTEN);
        kill(2);
        deploy(1, "invoices", "", OFTEN);
        deployWithDefaultName(3, "green", OFTEN);
        assertThat(nodes()).isEmpty();

        cluster.completeUpgrade();
        job.advanceTo(15);
        assertThat(nodes()).containsExactly(3);
    }

    @ParameterizedTest
    @CsvSource({"3", "4"})
    void ownerWithAChosenNameDoesNotLapse(int versionAtItsStart) {
        cluster = ScriptedCluster.withRulesOf(versionAtItsStart);
        job = new ScriptedJob(cluster);
        deploy(2, "carts", "", OFTEN);
        cluster.completeUpgrade();
        job.advanceTo(3);
        kill(2);
        deployWithDefaultName(3, "invoices", OFTEN);
        assertThat(nodes()).isEmpty();
    }
}
