package io.zab.benchmarks.voter;

import static io.zab.benchmarks.voter.VoterJvm.JSON;

import io.zab.FailoverStep;
import io.zab.benchmarks.load.PacedWrites;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.recipes.Hold;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** The main class of a measured JVM. It runs voters and load as its parent requests through {@link VoterJvm}. */
public final class VoterHost {
    private static final Duration DRAIN = Duration.ofSeconds(15);

    private record Writing(FailoverWriter writer, Future<Boolean> ended) {}

    private final Map<Integer, Voter> voters = new HashMap<>();
    private final Map<Integer, Writing> writers = new HashMap<>();
    private final Map<Integer, PacedWrites> pacedWrites = new HashMap<>();
    private final Map<Integer, Hold> holds = new HashMap<>();
    private final Map<Integer, Bookings.Client> seatClients = new HashMap<>();
    private final NodeCpu nodeCpu = new NodeCpu();

    private VoterHost() {}

    /** Answers requests until the parent ends. A request that fails ends this JVM. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
        ChildJvm.listenToParent(requests::add);
        VoterHost host = new VoterHost();
        try {
            while (true) {
                String[] words = requests.take().split(" ", 3);
                Object reply = host.answer(VoterJvm.Command.valueOf(words[0]), Integer.parseInt(words[1]), words[2]);
                ChildJvm.reply(JSON.toJson(reply));
            }
        } catch (Throwable e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private Object answer(VoterJvm.Command command, int index, String argument) throws Exception {
        return switch (command) {
            case START -> {
                Layout layout = JSON.fromJson(argument, Layout.class);
                voters.put(index, layout.product().start(index, layout));
                yield true;
            }
            case STATUS -> {
                Voter voter = voter(index);
                yield new VoterJvm.Status(voter.epoch(), voter.isLeader(), voter.position(), voter.notReadyReason());
            }
            case MEASURE -> measure(voter(index), JSON.fromJson(argument, VoterJvm.Load.class));
            case TIME_WRITES -> timeWrites(voter(index), JSON.fromJson(argument, TimedWrites.Load.class));
            case MEASURE_COST -> measureCost(voter(index), JSON.fromJson(argument, TimedWrites.Load.class));
            case FILL_SEATS -> {
                voter(index).fillSeats(Integer.parseInt(argument));
                yield true;
            }
            case OPEN_SEATS -> {
                seatClients.put(index, voter(index).openSeats(JSON.fromJson(argument, Bookings.Load.class)));
                yield true;
            }
            case BOOK -> {
                try (Bookings.Client client = Objects.requireNonNull(seatClients.remove(index))) {
                    yield Bookings.measure(JSON.fromJson(argument, Bookings.Load.class), client);
                }
            }
            case NODE_CPU -> nodeCpu.nanos();
            case OBSERVER_MESSAGES -> voter(index).observerMessages();
            case START_PACED_WRITES -> {
                Voter voter = voter(index);
                voter.connect();
                pacedWrites.put(index, PacedWrites.start(payload -> write(voter, payload)));
                yield true;
            }
            case TALLY -> Objects.requireNonNull(pacedWrites.get(index)).tally(JSON.fromJson(argument, Span.class));
            case LONGEST_OUTAGE ->
                Objects.requireNonNull(pacedWrites.get(index)).longestOutage(JSON.fromJson(argument, Span.class));
            case TAKE_LOCK -> {
                holds.put(index, voter(index).takeLock("voter-" + index));
                yield true;
            }
            case HOLDS_LOCK -> !Objects.requireNonNull(holds.get(index)).lost().isDone();
            case RESIZE_STATE -> {
                voter(index).resizeState(Integer.parseInt(argument));
                yield true;
            }
            case SNAPSHOTS -> voter(index).snapshots();
            case WRITE_ONCE -> {
                new FailoverWriter(voter(index), payload(Integer.parseInt(argument))).writeOnce();
                yield true;
            }
            case KEEP_WRITING -> {
                FailoverWriter writer = new FailoverWriter(voter(index), payload(Integer.parseInt(argument)));
                writers.put(index, new Writing(writer, Waits.inThread("writer", writer::run)));
                yield true;
            }
            case PAUSE -> {
                Objects.requireNonNull(writers.get(index)).writer().setPaused(Boolean.parseBoolean(argument));
                yield true;
            }
            case RECOVERY -> recovery(index, Long.parseLong(argument));
        };
    }

    private Voter voter(int index) {
        return Objects.requireNonNull(voters.get(index));
    }

    private static Throughput measure(Voter voter, VoterJvm.Load load) throws Exception {
        byte[] payload = payload(load.payloadBytes());
        ClosedLoop.Operation read = load.linearizable() ? voter::readLinearizable : voter::readLocal;
        ClosedLoop.Operation operation = payload.length == 0 ? read : reply -> voter.write(payload, reply);
        Timing timing = new Timing(Duration.ofMillis(load.warmUpMillis()), Duration.ofMillis(load.measuredMillis()));
        voter.connect();
        return new ClosedLoop(load.inFlight(), load.blocking(), operation)
                .measure(timing, DRAIN, () -> cpuTime(load.pids()));
    }

    private static TimedWrites.Result timeWrites(Voter voter, TimedWrites.Load load) throws Exception {
        byte[] payload = payload(load.payloadBytes());
        voter.connect();
        return TimedWrites.run(load, reply -> voter.write(payload, reply));
    }

    private WriteCost measureCost(Voter voter, TimedWrites.Load load) throws Exception {
        byte[] payload = payload(load.payloadBytes());
        voter.connect();
        return WriteCost.measure(load, reply -> voter.write(payload, reply), nodeCpu::nanos);
    }

    private static CompletableFuture<?> write(Voter voter, byte[] payload) throws Exception {
        CompletableFuture<Long> outcome = new CompletableFuture<>();
        voter.write(payload, new Voter.Reply() {
            @Override
            public void succeeded(long epoch) {
                outcome.complete(epoch);
            }

            @Override
            public void failed(Throwable failure) {
                outcome.completeExceptionally(failure);
            }
        });
        return outcome;
    }

    private static Duration cpuTime(List<Long> pids) {
        return pids.stream()
                .map(pid -> ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(() -> new IllegalStateException("Cannot read the CPU time of process " + pid)))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static byte[] payload(int bytes) {
        byte[] payload = new byte[bytes];
        new Random(1).nextBytes(payload);
        return payload;
    }

    private VoterJvm.Recovery recovery(int index, long epoch) throws Exception {
        Writing writing = Objects.requireNonNull(writers.get(index));
        if (writing.ended().isDone()) {
            Waits.get(writing.ended()); // Throws what ended the writer.
        }
        return new VoterJvm.Recovery(
                writing.writer()
                        .firstAcknowledgementAfter(epoch)
                        .map(VoterJvm::micros)
                        .orElse(null),
                writing.writer().errors(),
                voter(index).failoverSteps().stream().map(VoterHost::describe).toList());
    }

    private static VoterJvm.Step describe(FailoverStep step) {
        String text = step.kind()
                + (step.peer() == null ? "" : " peer=" + step.peer())
                + (step.epoch() == 0 ? "" : " epoch=" + step.epoch())
                + " " + step.detail();
        return new VoterJvm.Step(VoterJvm.micros(step.at()), text.strip());
    }
}
