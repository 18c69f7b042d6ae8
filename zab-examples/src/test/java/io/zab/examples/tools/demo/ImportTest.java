package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A voter imports 16 MiB over a full uplink, of which four observers get so little that they need 17 s. The timeouts are doubled, so a lease lasts 6 s.
 * Each machine is a network namespace with its own ports, and the test is skipped if those are unavailable.
 */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("processes")
@Tag("long")
class ImportTest {
    private static final int OBSERVERS = 4;
    private static final int OBSERVERS_MACHINE = 4;

    private record Machine(Process process, BufferedReader out, Path log) {
        String ask(String line) throws IOException {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            String answer;
            do {
                answer = out.readLine();
                assertThat(answer)
                        .as("the answer to %s, after:%n%s", line, Files.readString(log))
                        .isNotNull();
            } while (!answer.startsWith("answer "));
            return answer;
        }
    }

    @TempDir
    Path directory;

    private final List<Machine> voters = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private Namespaces namespaces;
    private Machine observers;

    @BeforeEach
    void createNetwork() throws Exception {
        try {
            namespaces = Namespaces.create(OBSERVERS_MACHINE);
        } catch (Namespaces.Missing e) {
            Assumptions.abort("network namespaces are unavailable: " + e.getMessage());
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        if (namespaces != null) {
            namespaces.close();
        }
    }

    @Test
    void byDefaultAllNodesKeepTheirLocksAndRunTheirJobs() throws Exception {
        runImport();

        assertThat(observers.ask("ran-jobs 3")).doesNotContain("false");
        assertThat(observers.ask("holds")).doesNotContain("false");
        StringBuilder logs = new StringBuilder();
        for (Machine voter : voters) {
            assertThat(voter.ask("holds")).doesNotContain("false");
            logs.append(Files.readString(voter.log()));
        }
        assertThat(logs).containsOnlyOnce("has set the pace").doesNotContain("leaving peers");
    }

    @Test
    void withoutTheSettingTheObserversLoseTheirLocksAndNameIt() throws Exception {
        runImport("wait-for-slow-nodes=false");
        observers.ask("catch-up");

        assertThat(observers.ask("holds")).contains("false");
        assertThat(Files.readString(observers.log()))
                .contains("lagged behind the log", "zab.wait-for-slow-nodes")
                .doesNotContain("had no quorum");
    }

    private void runImport(String... settings) throws Exception {
        for (int id = 1; id <= 3; id++) {
            List<String> all = new ArrayList<>(List.of(settings));
            all.addAll(List.of("id=" + id, "data-dir=" + directory.resolve("data-" + id)));
            voters.add(start(id, 1, all.toArray(String[]::new)));
        }
        for (Machine voter : voters) {
            voter.ask("start");
        }
        observers = start(OBSERVERS_MACHINE, OBSERVERS, "observer=true", "memory-budget=64MB");
        observers.ask("start");
        for (int id = 1; id <= 3; id++) {
            namespaces.capSending(id, 72);
        }
        namespaces.capReceiving(OBSERVERS_MACHINE, 32);
        observers.ask("ran-jobs 0");
        voters.get(0).ask("import 16");
    }

    private Machine start(int machine, int nodes, String... settings) throws IOException {
        List<String> command = new ArrayList<>(namespaces.wrapper(machine));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                ImportNode.class.getName(),
                String.valueOf(nodes),
                "tls.enabled=false",
                "timeouts.follower=2s",
                "timeouts.leader=1800ms",
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> id + "=" + namespaces.nodeHost(id) + ":7400")
                        .collect(Collectors.joining(",", "peers=", ""))));
        command.addAll(List.of(settings));
        Path log = directory.resolve(machine + ".log");
        Process process =
                new ProcessBuilder(command).redirectError(log.toFile()).start();
        processes.add(process);
        return new Machine(process, process.inputReader(StandardCharsets.UTF_8), log);
    }
}
