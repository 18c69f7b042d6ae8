package io.zab.examples.tools.demo;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs nodes for {@link ImportTest}, each with a lock and a job. The arguments are their number and their settings. */
final class ImportNode {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int RECORD_BYTES = 16 << 10;
    private static final int IN_FLIGHT = 128;

    private final Mount<byte[], Long, Count> count = Mount.of(1, "count", 1, Codec.bytes(), new Count());
    private final AtomicInteger runs = new AtomicInteger();
    private final Zab zab;
    private Hold hold;

    private ImportNode(Properties settings) {
        zab = Zab.start(settings, builder -> builder.mount(count));
    }

    private void lockAndSchedule() throws Exception {
        zab.node().awaitReady(WAIT);
        String name = "of-" + zab.node().status().id();
        hold = zab.lock(name).acquireBlocking();
        zab.job(name, Schedule.every(Duration.ofSeconds(1))).run(_ -> runs.incrementAndGet());
    }

    private void write(int mebibytes) throws Exception {
        ArrayDeque<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < (mebibytes << 20) / RECORD_BYTES; i++) {
            inFlight.add(count.propose(new byte[RECORD_BYTES]));
            if (inFlight.size() == IN_FLIGHT) {
                inFlight.remove().get();
            }
        }
        inFlight.getLast().get();
    }

    /** Answers each line of the input with one line, and ends with the input. */
    public static void main(String[] args) throws Exception {
        Properties settings = new Properties();
        for (String setting : List.of(args).subList(1, args.length)) {
            settings.put("zab." + setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        List<ImportNode> nodes = new ArrayList<>();
        while (nodes.size() < Integer.parseInt(args[0])) {
            nodes.add(new ImportNode(settings));
        }
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<Object> answers = new ArrayList<>();
            for (ImportNode node : nodes) {
                answers.add(node.answer(line.split(" ")));
            }
            System.out.println("answer " + answers);
        }
        Runtime.getRuntime().halt(0);
    }

    private Object answer(String... words) throws Exception {
        switch (words[0]) {
            case "start" -> lockAndSchedule();
            case "import" -> write(Integer.parseInt(words[1]));
            case "catch-up" -> zab.node().readBarrier(WAIT).get();
            case "holds" -> {
                return hold.isValid();
            }
            case "ran-jobs" -> {
                return runs.getAndSet(0) >= Integer.parseInt(words[1]);
            }
            default -> throw new IllegalArgumentException(words[0]);
        }
        return true;
    }

    private static final class Count implements TypedStateMachine<byte[], Long> {
        private long count;

        @Override
        public Long apply(byte[] command, Transaction transaction) {
            return ++count;
        }

        @Override
        public Snapshot snapshot() {
            long copy = count;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            count = in.readLong();
        }
    }
}
