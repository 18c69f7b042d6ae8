package io.zab.examples.docs;

import static io.zab.examples.docs.SeatsProcesses.CLASS_PATH;
import static io.zab.examples.docs.SeatsProcesses.STATE_MACHINE;
import static io.zab.examples.docs.SeatsProcesses.TUTORIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import io.zab.examples.tools.machine.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the tutorial's classes from its page, and follows its steps on three processes. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TutorialTest {
    private SeatsProcesses nodes;

    @BeforeEach
    void create(@TempDir Path directory) {
        nodes = new SeatsProcesses(directory);
    }

    @AfterEach
    void killAll() throws InterruptedException {
        nodes.killAll();
    }

    @Test
    void dependenciesOnZabAreThoseOfTheReadme() throws IOException {
        assertThat(Files.readAllLines(TUTORIAL).stream()
                        .filter(line -> line.contains("<groupId>io.zab<"))
                        .map(String::strip))
                .isNotEmpty()
                .isSubsetOf(Files.readAllLines(Path.of("../README.md")));
    }

    @Test
    void bookingsSurviveTheLossOfTheLeaderAndOfTheQuorum() throws Exception {
        String classPath = nodes.compile("classes", CLASS_PATH, source -> source, TUTORIAL);
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                .formatted(FreePorts.find(3).toArray());
        for (int id = 1; id <= 3; id++) {
            nodes.start(classPath, id, peers);
        }
        assertThat(nodes.ask(1, "book A1 ann")).isEqualTo("booked");
        assertThat(nodes.ask(2, "book A1 bob")).isEqualTo("java.lang.IllegalStateException: A1 belongs to ann");
        assertThat(nodes.ask(3, "list")).isEqualTo("[A1=ann]");

        int leader = 1;
        while (!nodes.ask(leader, "role").equals("LEADING")) {
            leader = leader % 3 + 1;
        }
        int survivor = leader % 3 + 1;
        nodes.kill(leader);
        assertThat(nodes.ask(survivor, "book A2 bob")).isEqualTo("booked");
        nodes.start(classPath, leader, peers);
        assertThat(nodes.ask(leader, "list")).isEqualTo("[A1=ann, A2=bob]");

        nodes.kill(leader);
        nodes.kill(survivor % 3 + 1);
        assertThat(nodes.ask(survivor, "list")).contains("DeadlinePassedException");
        assertThat(nodes.ask(survivor, "book A3 eve")).contains("DeadlinePassedException");
        assertThat(nodes.ask(survivor, "local")).isEqualTo("[A1=ann, A2=bob]");

        nodes.start(classPath, leader, peers);
        assertThat(nodes.ask(leader, "book A3 eve")).isEqualTo("booked");
    }

    @Test
    void stateMachineRunsOnThreeProcesses() throws Exception {
        String classPath = nodes.compile("classes", CLASS_PATH, source -> source, STATE_MACHINE);
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                .formatted(FreePorts.find(3).toArray());
        for (int id = 1; id <= 3; id++) {
            nodes.start(classPath, id, peers);
        }
        assertThat(nodes.ask(1, "book A1 ann")).isEqualTo("1");
        assertThat(nodes.ask(2, "book A1 bob")).isEqualTo("io.zab.CommandRejectedException: A1 belongs to ann");
        assertThat(nodes.ask(3, "list")).isEqualTo("{A1=ann}");
    }

    @Test
    void singleRecordOfTheEarlierTutorialSurvivesAnUpgradeOfZab() throws Exception {
        var untagged = SeatsProcesses.untaggedSeats();
        String before = nodes.compile("before", BaselineRelease.exampleJar().toString(), untagged, STATE_MACHINE);
        String after = nodes.compile("after", CLASS_PATH, untagged, STATE_MACHINE);
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                .formatted(FreePorts.find(3).toArray());
        for (int id = 1; id <= 3; id++) {
            nodes.start(before, id, peers);
        }
        for (int id = 1; id <= 3; id++) {
            assertThat(nodes.ask(id, "book A" + id + " ann")).isEqualTo(String.valueOf(id));
        }
        for (int id = 1; id <= 3; id++) {
            nodes.kill(id);
            nodes.start(after, id, peers);
            assertThat(nodes.ask(id, "book B" + id + " bob")).isEqualTo(String.valueOf(3 + id));
        }
        assertThat(nodes.ask(1, "list")).isEqualTo("{A1=ann, A2=ann, A3=ann, B1=bob, B2=bob, B3=bob}");
    }
}
