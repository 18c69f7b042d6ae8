package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.Contexts;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Operates samples/replicated-state as its README describes. */
final class CacheSample {
    private static final Pattern LEADING = Pattern.compile("node (\\d): leading in epoch (\\d+)");

    private CacheSample() {}

    static void assertSurvivesItsLeadersDeath(Path jar, Path directory) throws Exception {
        try (ChildProcess cluster = ChildProcess.java(directory, "-jar", jar.toString(), Contexts.peers(3))) {
            cluster.type("1 put colour blue 3600");
            for (int id = 1; id <= 3; id++) {
                cluster.awaitOutput("node " + id + ": colour is now blue");
            }
            cluster.awaitOutput("leading in epoch");
            int leader = LEADING.matcher(cluster.output())
                    .results()
                    .max(Comparator.comparing(line -> Long.parseLong(line.group(2))))
                    .map(line -> Integer.parseInt(line.group(1)))
                    .orElseThrow();
            int survivor = leader % 3 + 1;

            cluster.type(leader + " kill");

            cluster.awaitOutput("node " + leader + " has ended");
            cluster.type(survivor + " get colour");
            cluster.awaitOutput("node " + survivor + ": blue");
            cluster.type(survivor + " put brief value 0");
            // Only the job removes it, which must run on a survivor.
            cluster.awaitOutput("node " + survivor + ": brief is now absent");
            cluster.type(survivor + " put shape round 3600");
            cluster.type(leader + " start");
            cluster.awaitOutput("node " + leader + ": shape is now round");

            List<ProcessHandle> nodes =
                    ProcessHandle.of(cluster.pid()).orElseThrow().children().toList();
            assertThat(nodes).hasSize(3);
            cluster.terminate();
            Contexts.await("all nodes end", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
            assertThat(cluster.output()).doesNotContain("ERROR");
        }
    }
}
