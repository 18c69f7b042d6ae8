package io.zab.examples.docs;

import static io.zab.examples.docs.SeatsProcesses.CLASS_PATH;
import static io.zab.examples.docs.SeatsProcesses.STATE_MACHINE;
import static io.zab.examples.docs.SeatsProcesses.STATE_MACHINE_SERVICE;
import static io.zab.examples.docs.SeatsProcesses.TUTORIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the tutorial's second half with its own classes, settings and commands, on free ports. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProductionTest extends ProductionPage {
    @Test
    void oneBuildOpensTheTutorialsDataReplacesAMachineGrowsAndRestores() throws Exception {
        bookAtEachNode(classPath, "booked");
        processes.killAll();
        startReady(1, 2, 3);
        assertThat(send(1, "GET", "/seats").body()).isEqualTo("[A1=ann]\n");
        assertThat(send(2, "PUT", "/seats/B1/kim").body()).isEqualTo("booked\n");
        assertThat(send(3, "PUT", "/seats/B1/lee").statusCode()).isEqualTo(409);
        assertThat(send(3, "GET", "/metrics").body()).contains("zab_proposals_total", "zab_backup_age", "zab_tls_");
        operate();

        stop(3);
        run("rm -r data/3");
        editSettings(":" + ports.get(2), ":" + ports.get(10));
        startReady(3);
        processes.kill(1);
        await("node 3 votes", () -> send(3, "PUT", "/seats/C1/max").statusCode() == 200);
        startReady(1);

        editSettings("ZAB_PEERS=.*", block("ZAB_PEERS=").strip().replace(":" + ports.get(2), ":" + ports.get(10)));
        growAndRestore("[A1=ann, B1=kim, C1=max]\n");
    }

    @Test
    void fixedVotersOfTheLastReleaseGainDynamicMembershipNodeByNode() throws Exception {
        String release = BaselineRelease.exampleJar().toString();
        var untagged = SeatsProcesses.untaggedSeats();
        classPath = processes.compile("untagged", CLASS_PATH, untagged, STATE_MACHINE, STATE_MACHINE_SERVICE);
        bookAtEachNode(processes.compile("old", release, untagged, STATE_MACHINE), "1");
        for (int id = 1; id <= 3; id++) {
            processes.kill(id);
            processes.start(classPath, id, peers);
            assertThat(processes.ask(id, "book A1 ann")).isEqualTo("1");
        }
        processes.killAll();

        startReady(1, 2, 3);
        editSettings("ZAB_PEERS=.*", block("ZAB_PEERS=").strip());
        growAndRestore("{A1=ann}\n");
    }

    @Test
    void processExitsAfterAFatalErrorAndTheOthersKeepServing() throws Exception {
        editSettings("ZAB_JOIN_ONLY=true", "");
        startReady(1, 2, 3);
        await("the booking", () -> send(1, "PUT", "/seats/A1/ann").statusCode() == 200);
        stop(3);
        run("rm -r data/3");

        // A node without data learns only from the leader that it would misread the record.
        String good = classPath;
        classPath = processes.compile(
                "bad",
                CLASS_PATH,
                source -> source.replace("record Seats(", "record Seats(Set<Long> rows, "),
                TUTORIAL,
                PAGE);
        start(3);

        assertThat(processes.nodes.get(3).waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(processes.nodes.get(3).exitValue()).isOne();
        // The node can stop before or after the service has declared its job.
        assertThat(directory.resolve("3.log"))
                .content()
                .containsPattern("(?m)^The (node has stopped|service cannot start): .*Seats.guests moved");
        awaitStatus(1, "/seats");
        classPath = good;
        startReady(3);
        assertThat(send(3, "GET", "/seats").body()).isEqualTo("[A1=ann]\n");
    }

    private void operate() throws Exception {
        assertThat(send(1, "GET", "/").body()).contains("<html");
        String commands = block("zab status");
        String pause = commands.lines()
                .filter(line -> line.contains(" pause "))
                .findFirst()
                .orElseThrow();
        String jobStatus = pause.replace(" pause ", " status ");
        await("the job", () -> run(jobStatus + " || true").contains("\tfalse\t"));

        assertThat(run(commands))
                .containsPattern("(?m)^node 1 of cluster default: .*leader [123]")
                .contains("voters     1,2,3", "wrote monday.backup");
        assertThat(run(jobStatus)).contains("\ttrue\t");
        assertThat(run("zab check-backup --from monday.backup")).contains("is intact");
    }

    private void bookAtEachNode(String build, String answer) throws IOException {
        for (int id = 1; id <= 3; id++) {
            processes.start(build, id, peers);
        }
        for (int id = 1; id <= 3; id++) {
            assertThat(processes.ask(id, "book A1 ann")).isEqualTo(answer);
        }
    }

    private void growAndRestore(String seats) throws Exception {
        startReady(4, 5);
        addVoters("4,5");
        for (int id = 1; id <= 3; id++) {
            awaitStatus(id, "/health/safe-to-restart");
            stop(id);
            startReady(id);
        }
        assertTheLastThreeAreAQuorum(seats);
        awaitBackup(5);
        await(
                "a booking after all backups",
                () -> send(5, "PUT", "/seats/D1/zoe").statusCode() == 200);
        stop(5);

        loseAllDisksAndRestore();
        startReady(1, 2, 3, 4, 5);
        addVoters("2,3,4,5");
        assertTheLastThreeAreAQuorum(seats.replaceFirst("[]}]", ", D1=zoe$0"));
    }

    private void assertTheLastThreeAreAQuorum(String seats) throws Exception {
        awaitStatus(4, "/health/ready");
        awaitStatus(5, "/health/ready");
        for (int id = 1; id <= 2; id++) {
            awaitStatus(id, "/health/safe-to-restart");
            stop(id);
        }
        await("the seats", () -> send(5, "GET", "/seats").body().equals(seats));
    }
}
