package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Kills and pauses the process that runs a job, and sets the wall clocks of three {@link JobNode} processes. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "There is no SIGSTOP")
class JobProcessTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private record Line(int node, long occurrence, long token, long trueMillis, long nanos) {
        long earlyMillis() {
            return occurrence - trueMillis;
        }
    }

    private final Map<Integer, ChildJvm> processes = new TreeMap<>();
    private final Map<Integer, Duration> errors = new TreeMap<>(Map.of(1, YEAR, 2, Duration.ZERO, 3, Duration.ZERO));
    private final List<Line> starts = new ArrayList<>();
    private final List<Line> valid = new ArrayList<>();
    private List<Integer> ports;
    private int launches;

    @TempDir
    Path directory;

    @Test
    void noOccurrenceStartsTwiceUnderKillsPausesAndWrongClocks() throws Exception {
        ports = FreePorts.find(IDS.size());
        for (int id : IDS) {
            launch(id);
        }
        int killed = awaitRuns("at first", this::isOnTime).node();
        kill(killed);
        awaitRuns("after kill -9", start -> start.node() != killed);
        launch(killed);

        int paused = awaitRuns("after the restart", this::isOnTime).node();
        processes.get(paused).signal("STOP");
        awaitRuns("after SIGSTOP", start -> start.node() != paused);
        processes.get(paused).signal("CONT");
        awaitRuns("after SIGCONT", this::isOnTime);
        synchronized (this) {
            assertThat(starts).allMatch(start -> start.earlyMillis() <= 300, "is not early despite one wrong clock");
        }

        setClocks(YEAR);
        awaitRuns("with all clocks a year ahead", start -> start.earlyMillis() > DAY_MILLIS);
        setClocks(Duration.ofSeconds(-5));
        awaitRuns("with all clocks set back", this::isOnTime);
        for (int id : IDS) {
            kill(id);
        }
        errors.replaceAll((id, _) -> Duration.ofSeconds(-10 - id));
        for (int id : IDS) {
            launch(id);
        }
        awaitRuns("after all were killed and their clocks set back again", this::isOnTime);

        synchronized (this) {
            assertThat(starts).extracting(Line::occurrence).doesNotHaveDuplicates();
            assertThat(valid.stream()
                            .sorted(Comparator.comparingLong(Line::nanos))
                            .map(Line::token))
                    .as("the tokens of valid runs, by time")
                    .isNotEmpty()
                    .isSorted();
            System.out.println(starts.size() + " occurrences started once each");
        }
    }

    @AfterEach
    void killAll() throws InterruptedException {
        for (int id : List.copyOf(processes.keySet())) {
            kill(id);
        }
    }

    private boolean isOnTime(Line start) {
        return Math.abs(start.earlyMillis()) < DAY_MILLIS;
    }

    private void launch(int id) throws IOException {
        String peers = IDS.stream()
                .map(peer -> peer + "=" + RecipeNode.HOST + ":" + ports.get(peer - 1))
                .collect(Collectors.joining(","));
        ChildJvm jvm = new ChildJvm(
                System.getProperty("java.class.path"),
                JobNode.class.getName(),
                List.of(
                        "" + id,
                        peers,
                        directory.resolve("data-" + id).toString(),
                        errors.get(id).toString()),
                directory.resolve(++launches + ".log"),
                true);
        processes.put(id, jvm);
        Thread reader = new Thread(() -> read(id, jvm));
        reader.setDaemon(true);
        reader.start();
    }

    private void read(int id, ChildJvm jvm) {
        try (BufferedReader out = jvm.process().inputReader(UTF_8)) {
            for (String text = out.readLine(); text != null; text = out.readLine()) {
                record(id, text.split(" ", -1));
            }
        } catch (IOException e) {
            System.out.println("The output of node " + id + " has ended: " + e);
        }
    }

    private synchronized void record(int id, String[] words) {
        (words[0].equals("START") ? starts : valid)
                .add(new Line(
                        id,
                        Long.parseLong(words[1]),
                        Long.parseLong(words[2]),
                        Long.parseLong(words[3]),
                        Long.parseLong(words[4])));
        notifyAll();
    }

    private void kill(int id) throws InterruptedException {
        ChildJvm jvm = processes.remove(id);
        jvm.kill();
        jvm.awaitExit();
    }

    private void setClocks(Duration error) throws IOException {
        for (int id : IDS) {
            errors.put(id, error);
            OutputStream in = processes.get(id).process().getOutputStream();
            in.write((error + "\n").getBytes(UTF_8));
            in.flush();
        }
    }

    /** Waits for five more matching starts, and returns the last one, whose run is probably still in progress. */
    private synchronized Line awaitRuns(String when, Predicate<Line> condition) throws InterruptedException {
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        int earlier = starts.size();
        while (true) {
            List<Line> matching =
                    starts.stream().skip(earlier).filter(condition).toList();
            if (matching.size() >= 5) {
                return matching.get(matching.size() - 1);
            }
            long left = until - System.nanoTime();
            assertThat(left)
                    .as(() -> "time left for runs " + when + "\n"
                            + processes.values().stream().map(ChildJvm::logTail).toList())
                    .isPositive();
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }
}
