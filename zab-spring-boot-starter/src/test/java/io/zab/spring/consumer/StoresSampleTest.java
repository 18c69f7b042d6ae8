package io.zab.spring.consumer;

import io.zab.spring.Contexts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds samples/stores outside the checkout, which runs its tests, and moves an index in as its page describes. */
@Tag("long")
@Timeout(1800)
class StoresSampleTest {
    @TempDir
    Path directory;

    private final Map<Integer, ChildProcess> nodes = new TreeMap<>();

    @Test
    void existingIndexMovesIntoThreeProcessesAndOutlivesItsFirstNode(@TempDir Path build) throws Exception {
        ConsumerProject project = ConsumerProject.withSample(build, "stores");
        try {
            moveInAndReplace(project.target("stores"));
        } finally {
            nodes.values().forEach(ChildProcess::close);
            project.unlinkRepository();
        }
    }

    private void moveInAndReplace(Path target) throws Exception {
        String jar = target.resolve("stores.jar").toString();
        String peers = Contexts.peers(3);
        run("-cp", jar + File.pathSeparator + target.resolve("test-classes"), "example.stores.OldIndex", "old-index");
        run("-jar", jar, "move-in", "old-index", "first.backup", "data/1");
        for (int id = 1; id <= 3; id++) {
            start(id, jar, peers);
        }
        ask(1, "add-voters", "nodes 2 and 3 vote");
        for (int i = 0; i < 100; i++) {
            nodes.get(2).type("put new" + i + " word" + i);
        }
        ask(3, "search 7", "found [old7]");
        nodes.get(2).awaitOutput("stored new99");

        nodes.get(1).close();
        Files.move(directory.resolve("data/1"), directory.resolve("lost"));
        start(1, jar, peers);

        ask(1, "search 7", "found [old7]");
        ask(1, "search word99", "found [new99]");
    }

    private void run(String... arguments) throws Exception {
        try (ChildProcess process = ChildProcess.java(directory, arguments)) {
            process.awaitExit(0);
        }
    }

    private void start(int id, String jar, String peers) throws IOException {
        var settings =
                new TreeMap<>(Map.of("ZAB_CLUSTER", "search", "ZAB_JOIN_ONLY", "true", "ZAB_TLS_ENABLED", "false"));
        settings.putAll(Map.of("ZAB_PEERS", peers, "ZAB_ID", "" + id, "ZAB_DATA_DIR", "data/" + id));
        nodes.put(id, ChildProcess.java(directory, settings, "-jar", jar));
    }

    private void ask(int id, String line, String answer) throws Exception {
        nodes.get(id).type(line);
        nodes.get(id).awaitOutput(answer);
    }
}
