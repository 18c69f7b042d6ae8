package example.shards;

import static example.shards.Processes.IDS;
import static example.shards.Processes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restores, resizes and moves a service of real processes, as its owner would. */
@Timeout(600)
class OperationsTest {
    @TempDir
    Path folder;

    private Processes processes;

    @BeforeEach
    void start() throws IOException {
        processes = new Processes(folder, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        processes.startWith(2);
        assertEquals("stored", processes.ask(1, "put s1/colour blue"));
    }

    @AfterEach
    void stop() {
        processes.close();
    }

    private void loseDisk(int id) throws IOException {
        processes.kill(id);
        Files.move(folder.resolve("data/" + id), folder.resolve("lost-" + id));
    }

    private void assertAnswer(String part, String answer) {
        assertTrue(answer.contains(part), answer);
    }

    @Test
    void aRestoredServiceRegainsItsVotersAndSurvivesTheLossOfAProcess() throws IOException {
        assertEquals("written", processes.ask(2, "backup monday"));
        assertAnswer("monday exists", processes.ask(2, "backup monday"));
        assertAnswer("failed: " + Path.of("data", "1") + " exists", processes.restore("monday", 1));
        for (int id : IDS) {
            loseDisk(id);
        }

        assertEquals("restored", processes.restore("monday", 1));
        processes.start(1);
        processes.start(2);
        processes.awaitVoters(1, List.of(1));
        assertAnswer("voters [1] but the peer list has [1, 2, 3]", processes.ask(1, "status"));
        assertAnswer("not safe to restart", processes.ask(1, "status"));
        assertEquals("added", processes.ask(1, "add early"));
        processes.start(3);

        IDS.forEach(id -> processes.awaitVoters(id, IDS));
        await("a safe restart", () -> processes.ask(1, "status").endsWith(", safe to restart"));
        processes.kill(1);
        processes.write(2, "after", 8);
        assertEquals("blue", processes.ask(3, "get s1/colour"));
        assertAnswer("not safe to restart", processes.ask(2, "status"));
    }

    @Test
    void anEditOfTheListGrowsAndShrinksEveryGroup() throws IOException {
        List<Integer> five = List.of(1, 2, 3, 4, 5);
        processes.start(4, five);
        processes.start(5, five);
        processes.edit(1, five);
        assertEquals("added", processes.ask(1, "add while-growing"));
        processes.edit(2, five);
        processes.edit(3, five);
        five.forEach(id -> processes.awaitVoters(id, five));

        List<Integer> three = List.of(3, 4, 5);
        processes.edit(3, three);
        assertEquals("added", processes.ask(3, "add while-shrinking"));
        processes.edit(4, three);
        processes.kill(1);
        processes.edit(5, three);
        three.forEach(id -> processes.awaitVoters(id, three));

        assertEquals("added", processes.ask(4, "add beside-a-removed-process"));
        processes.kill(2);
        processes.kill(3);
        processes.write(4, "after", 8);
        assertEquals("blue", processes.ask(5, "get s1/colour"));
    }

    @Test
    void shardsFormAfterAMachineReturnsAtANewAddress() throws IOException {
        loseDisk(3);
        processes.write(1, "without", 8);
        assertAnswer("It waits for process [3]", processes.ask(1, "add meanwhile"));

        processes.move(3);
        processes.start(3);

        assertEquals("added", processes.ask(1, "add meanwhile"));
        assertEquals("added", processes.ask(2, "add later"));
        assertEquals("stored", processes.ask(2, "put later/colour red"));
        IDS.forEach(id -> processes.awaitVoters(id, IDS));
    }

    @Test
    void aBackupThatLacksAShardSaysSoAndIsRestoredOnlyOnRequest() throws IOException {
        loseDisk(3);
        processes.write(1, "without", 8);
        assertAnswer("failed", processes.ask(1, "add unformed"));
        assertAnswer("failed: monday has all shards except unformed", processes.ask(1, "backup monday"));
        loseDisk(1);
        loseDisk(2);

        assertAnswer("failed: The shard unformed has no backup", processes.restore("monday", 2));
        assertFalse(Files.exists(folder.resolve("data/2")));
        Files.createFile(folder.resolve("monday/shard-3.lost"));
        assertEquals("restored", processes.restore("monday", 2));

        for (int id : IDS) {
            processes.start(id);
        }
        IDS.forEach(id -> processes.awaitVoters(id, IDS));
        assertEquals("blue", processes.ask(1, "get s1/colour"));
        assertEquals("absent", processes.ask(1, "get unformed/colour"));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aWriteOutlastsTheFailoverAfterALostMachine() throws Exception {
        // A paused process keeps its connections open. Process 2 leads s1.
        String pause = "kill -STOP " + processes.handle(2).pid();
        assertEquals(0, new ProcessBuilder("sh", "-c", pause).start().waitFor());

        assertEquals("stored", processes.ask(1, "put s1/colour red"));
    }
}
