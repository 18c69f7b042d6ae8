package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.Contexts;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Builds samples/shards outside the checkout, which runs its tests, and operates it as its page describes. */
@Tag("long")
@Timeout(1800)
class ShardsSampleTest {
    private static ConsumerProject project;
    private static String jar;

    @TempDir
    Path directory;

    @BeforeAll
    static void build(@TempDir Path build) throws Exception {
        project = ConsumerProject.withSample(build, "shards");
        jar = project.target("shards").resolve("shards.jar").toString();
    }

    @AfterAll
    static void unlink() throws Exception {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @Test
    void coreAndTransportBringNoOtherModule() throws Exception {
        assertThat(ConsumerProject.list(project.target("shards").resolve("dependency")))
                .map(file -> file.getFileName().toString())
                .isNotEmpty()
                .allMatch(name -> name.matches("(zab-core|zab-transport-netty|netty|protobuf-java|slf4j|jspecify)-.*"));
    }

    @Test
    void threeProcessesAddUseAndRemoveAShard() throws Exception {
        run("-jar", jar, "shards.key");
        String peers = Contexts.peers(3);
        List<ChildProcess> processes = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                processes.add(ChildProcess.java(directory, "-jar", jar, "shards.key", "" + id, peers));
            }
            ChildProcess first = processes.get(0);

            ask(first, "add orders", "added");
            ask(first, "put orders/17 paid", "stored");
            ask(processes.get(1), "get orders/17", "paid");
            ask(first, "leaders", "{orders=2}");
            ask(first, "remove orders", "removed");
            ask(first, "get orders/17", "failed: No shard for orders/17 is open here");
        } finally {
            processes.forEach(ChildProcess::close);
        }
    }

    /** The properties give the published size. The test checks no time, because the machine may be busy. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void measurementFindsOnePortInEachProcess() throws Exception {
        String output = run(
                "-cp",
                jar + File.pathSeparator + project.target("shards").resolve("test-classes"),
                "example.shards.Measurement",
                System.getProperty("test.shards.count", "4"),
                System.getProperty("test.shards.idle-seconds", "1"));

        System.out.println(output);
        assertThat(output.lines().filter(line -> line.contains(": 1 listening port")))
                .hasSize(3);
        assertThat(output).contains("writes in all shards after", "all shards ready after");
    }

    private String run(String... arguments) throws Exception {
        try (ChildProcess process = ChildProcess.java(directory, arguments)) {
            return process.awaitExit(0);
        }
    }

    /** Repeats the line until it gets the answer, because a request fails while its group is still forming. */
    private static void ask(ChildProcess process, String line, String answer) throws Exception {
        Contexts.await("the answer " + answer, () -> {
            int before = answers(process).size();
            process.type(line);
            Contexts.await("an answer to " + line, () -> answers(process).size() > before);
            return answers(process).get(before).equals(answer);
        });
    }

    private static List<String> answers(ChildProcess process) throws Exception {
        return process.output()
                .lines()
                .filter(line -> line.matches("added|stored|paid|removed|\\{.*}|failed: .*"))
                .toList();
    }
}
