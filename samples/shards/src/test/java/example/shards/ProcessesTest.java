package example.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs 16 shards in each of three processes, with TLS and heaps of 256 MiB. */
@Timeout(600)
class ProcessesTest {
    private static final int SHARDS = 16;
    private static final int LARGE = 256 << 10;

    @TempDir
    Path folder;

    private Processes processes;

    @BeforeEach
    void start() throws IOException {
        processes = new Processes(folder, "-Xmx256m", "-XX:+UseG1GC");
        processes.startWith(SHARDS);
    }

    @AfterEach
    void stop() {
        processes.close();
    }

    @Test
    void allShardsServeAfterAKillAndTheLeadersSpreadAgain() throws IOException {
        assertEquals("stored", processes.ask(1, "put s3/colour blue"));

        processes.kill(1);

        processes.write(2, "after", 8);
        assertEquals("blue", processes.ask(3, "get s3/colour"));
        processes.start(1);
        processes.awaitSpread(SHARDS);
        assertEquals("" + (SHARDS + 1), processes.ask(1, "count"));
    }

    @Test
    void aBurstToAllShardsIsRejectedInPartAndStopsNoNode() {
        for (int i = 0; i < 20; i++) {
            processes.write(1, "filler", 64 << 10);
        }

        for (int id : Processes.IDS) {
            assertTrue(Integer.parseInt(processes.ask(id, "burst 100 " + LARGE)) > 0, "some writes are rejected");
        }

        assertAllServe();
    }

    @Test
    void anEmptyProcessCatchesUpOnAllShardsAtOnce() throws IOException {
        processes.kill(3);
        Files.move(folder.resolve("data/3"), folder.resolve("lost"));
        // Each shard gets a snapshot and a log behind it. Together they are larger than the heap.
        for (int i = 0; i < 88; i++) {
            processes.write(1, "key" + i % 8, LARGE);
        }

        processes.start(3);

        processes.awaitSpread(SHARDS);
        assertEquals("" + 8 * SHARDS, processes.ask(3, "count"));
        assertAllServe();
    }

    private void assertAllServe() {
        for (int id : Processes.IDS) {
            assertFalse(processes.log(id).contains("OutOfMemory"), processes.log(id));
            assertEquals(0, processes.totals(id).stopped());
            processes.write(id, "last", 8);
        }
    }
}
