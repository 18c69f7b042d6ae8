package io.zab.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.config.ConfigExample;
import io.zab.examples.election.ElectionExample;
import io.zab.examples.job.JobExample;
import io.zab.examples.lock.LockExample;
import io.zab.examples.queue.QueueExample;
import io.zab.examples.record.BankExample;
import io.zab.examples.typed.ThreeNodes;
import io.zab.examples.typed.TicketsExample;
import io.zab.examples.work.WorkExample;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs the examples and checks what they print. They mostly wait for a lease to end, so they all run at once. */
class ExamplesTest {
    private static final List<Class<?>> EXAMPLES = List.of(
            BankExample.class,
            LockExample.class,
            ElectionExample.class,
            JobExample.class,
            QueueExample.class,
            ConfigExample.class,
            WorkExample.class,
            ThreeNodes.class,
            TicketsExample.class);

    /** The output of the example that started the current thread. */
    private static final InheritableThreadLocal<OutputStream> OUTPUT = new InheritableThreadLocal<>();

    private static final Map<Class<?>, FutureTask<String>> RUNS = new HashMap<>();
    private static PrintStream stdout;

    @BeforeAll
    static void startAll() {
        stdout = System.out;
        OutputStream byThread = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                (OUTPUT.get() == null ? stdout : OUTPUT.get()).write(next);
            }
        };
        System.setOut(new PrintStream(byThread, true, UTF_8));
        for (Class<?> example : EXAMPLES) {
            FutureTask<String> run = new FutureTask<>(() -> {
                ByteArrayOutputStream output = new ByteArrayOutputStream();
                OUTPUT.set(output);
                example.getMethod("main", String[].class).invoke(null, (Object) new String[0]);
                return output.toString(UTF_8);
            });
            RUNS.put(example, run);
            new Thread(run, example.getSimpleName()).start();
        }
    }

    @AfterAll
    static void restoreStdout() {
        System.setOut(stdout);
    }

    private static String output(Class<?> example) throws Exception {
        return RUNS.get(example).get(120, TimeUnit.SECONDS);
    }

    @Test
    void bankRefusesTheOverdraftPaysARepeatOnceAndSurvivesItsLeader() throws Exception {
        List<String> lines = output(BankExample.class).lines().toList();

        assertThat(lines).contains("node 2 reads {ann=100}");
        assertThat(lines).filteredOn(line -> line.endsWith(" has paid")).hasSize(2);
        assertThat(lines)
                .filteredOn(line -> line.endsWith("ann has too little money"))
                .hasSize(1);
        assertThat(lines.stream().dropWhile(line -> !line.startsWith("killing node")))
                .filteredOn(line -> line.endsWith("reads {ann=20, bob=65, eve=15}"))
                .hasSize(3);
    }

    @Test
    void lockMovesAndTheLedgerRejectsTheOldToken() throws Exception {
        assertThat(output(LockExample.class))
                .containsSubsequence(
                        "node 1 holds the lock",
                        "accepts invoice 17",
                        "killing node 1",
                        "node 2 holds the lock",
                        "accepts invoice 18",
                        "rejects invoice 19");
    }

    @Test
    void anotherNodeLeadsTheElectionAfterTheKill() throws Exception {
        assertThat(output(ElectionExample.class))
                .containsPattern("node (\\d) leads.*\\Rkilling node \\1.*\\Rnode (?!\\1)\\d leads");
    }

    @Test
    void anotherNodeRunsALaterOccurrenceOfTheJobAfterTheKill() throws Exception {
        assertThat(output(JobExample.class))
                .containsPattern("node (\\d) starts the report for (\\S+) .*\\Rkilling node \\1.*\\R"
                        + "node (?!\\1)\\d starts the report for (?!\\2)")
                .containsPattern("interrupted runs: [1-9]");
    }

    @Test
    void queueDeliversTheUnacknowledgedMessageAgain() throws Exception {
        assertThat(output(QueueExample.class))
                .containsSubsequence(
                        "node 1 takes \"welcome ada\", attempt 1",
                        "killing node 1",
                        "node 2 takes \"welcome ada\", attempt 2",
                        "node 2 acknowledges");
    }

    @Test
    void registrationOfTheKilledNodeDisappearsAndItsSettingStays() throws Exception {
        assertThat(output(ConfigExample.class))
                .containsSubsequence(
                        "[api1:8080, api2:8080, api3:8080]",
                        "killing node 1",
                        "[api2:8080, api3:8080]",
                        "limits/requests as 100");
    }

    @Test
    void shardsOfTheKilledNodeMoveToTheOthers() throws Exception {
        assertThat(output(WorkExample.class))
                .containsPattern("(?s)shard-\\d=1.*killing node 1.*\\{(shard-\\d=[23](, )?){6}}");
    }

    @Test
    void ticketsAreSoldOnceAndTheRestartedNodeCatchesUp() throws Exception {
        assertThat(output(TicketsExample.class))
                .containsSubsequence("killing node", " sells 6", " cannot sell 6", "4 tickets are left");
    }

    @Test
    void twoOfThreeNodesReplaceTheirLeaderAndKeepServing() throws Exception {
        assertThat(output(ThreeNodes.class))
                .containsSubsequence("total 1", "total 2", "total 3", "leads now", "total 4", " reads 4")
                .containsPattern("(?s)node (\\d) leads; closing it.*node (?!\\1)\\d leads now");
    }

    @ParameterizedTest
    @FieldSource("EXAMPLES")
    void exampleIsShortAndShowsItsCommand(Class<?> example) throws IOException {
        Path source = Path.of("src/main/java", example.getName().replace('.', '/') + ".java");

        assertThat(Files.readAllLines(source))
                .hasSizeLessThanOrEqualTo(100)
                .anyMatch(line -> line.contains("zab-examples.jar " + example.getName()));
    }
}
