package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Codec;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The application of {@link EmbeddedUpgradeTest} and {@link ClientUpgradeTest}. It also runs on the last release.
 *
 * <p>Its arguments are a file to which it appends each run of its job, and its settings as {@code key=value}. With
 * {@code name} it also uses {@link Subscriptions} and a {@link Contender}, and with {@code diverging=true} a state machine that diverges on
 * request. It answers each line of its input with one line.
 */
final class EmbeddedNode {
    /** The answer after a failure that an election may cause. */
    static final String RETRY = "retry";

    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(50);

    private EmbeddedNode() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Path runs = Path.of(arguments[0]);
        Properties settings = new Properties();
        Stream.of(arguments)
                .skip(1)
                .map(each -> each.split("=", 2))
                .forEach(pair -> settings.setProperty(pair[0], pair[1]));
        try (Zab zab = Boolean.parseBoolean(settings.getProperty("diverging"))
                ? Zab.start(
                        settings,
                        node -> node.stateMachine(new Diverging(Integer.parseInt(settings.getProperty("zab.id")))))
                : Zab.start(settings)) {
            String name = settings.getProperty("name", settings.getProperty("zab.id"));
            Subscriptions subscriptions = settings.containsKey("name") ? new Subscriptions(zab, name) : null;
            Contender contender = new Contender(zab, name);
            zab.job("tick", Schedule.every(Duration.ofMillis(200)))
                    .run(run -> Files.writeString(
                            runs,
                            run.scheduledTime().toEpochMilli() + " " + run.token() + "\n",
                            StandardOpenOption.APPEND));
            zab.queue("mails", Codec.strings())
                    .consume(
                            1,
                            mail -> zab.config()
                                    .put("sent/" + mail.value(), new byte[0])
                                    .join());
            tenants(zab).join("pod-" + name, 1, new WorkHandler() {
                @Override
                public void start(String item, Hold hold) {}

                @Override
                public CompletionStage<?> stop(String item) {
                    return CompletableFuture.completedFuture(null);
                }
            });
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", 2);
                try {
                    answers.println(
                            switch (words[0]) {
                                case "publish" -> subscriptions.publish(words[1]);
                                case "subscriptions" -> subscriptions.describe();
                                case "start-load" -> contender.start(Path.of(words[1]));
                                case "stop-load" -> contender.stop();
                                default -> answer(zab, words[0], words[1]);
                            });
                } catch (CompletionException e) {
                    System.err.println(line + " failed: " + e);
                    answers.println(RETRY);
                }
            }
        }
    }

    private static Object answer(Zab zab, String command, String argument) {
        return switch (command) {
            case "leader" -> {
                NodeStatus status = zab.node().status();
                yield status.ready() && status.voter() && status.leader() != null
                        ? status.leader().value()
                        : 0;
            }
            case "round" -> {
                version3Round(zab, argument);
                version4Round(zab, argument);
                version5Round(zab, argument);
                version6Round(zab, argument);
                yield round(zab, argument);
            }
            case "free" -> zab.lock(argument).tryAcquire(Duration.ZERO).join().isPresent();
            case "lingers" -> lingersAfterAForcedRelease(zab, argument);
            case "own-job" -> {
                CompletableFuture<Boolean> ran = new CompletableFuture<>();
                JobRunner runner = zab.job(argument, Schedule.every(SHORT)).run(_ -> ran.complete(true));
                ran.orTimeout(1, TimeUnit.MINUTES).join();
                yield runner.stop().thenApply(_ -> true).join();
            }
            case "diverge" ->
                zab.node().propose(new byte[1]).thenApply(_ -> true).join();
            case "suspended" -> zab.node().admin().suspendedReason() != null;
            case "repair" ->
                zab.node()
                        .admin()
                        .repair(zab.node().status().id(), PeerId.of(Integer.parseInt(argument)), Duration.ofMinutes(1))
                        .join()
                        .differences()
                        .isEmpty();
            case "sent" -> zab.config().get("sent/" + argument).join().isPresent();
            case "owned" ->
                tenants(zab).assignment().join().stream()
                        .allMatch(item -> item.owner().isPresent());
            case "runners" ->
                zab.jobControl("tick")
                        .status()
                        .join()
                        .map(job -> job.nodes().size())
                        .orElse(0);
            case "pause" -> zab.jobControl("tick").pause().thenApply(_ -> true).join();
            case "resume" ->
                zab.jobControl("tick").resume().thenApply(_ -> true).join();
            case "backup" ->
                zab.node()
                        .admin()
                        .backup(Path.of(argument), LONG)
                        .thenApply(_ -> true)
                        .join();
            case "compare" -> {
                var result = zab.node()
                        .admin()
                        .compareReplicas(Duration.ofMinutes(1))
                        .join();
                yield result.differences().isEmpty()
                        ? "unchecked " + result.unchecked()
                        : "differ: " + result.differences();
            }
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }

    /** Returns the id of a message that every round offers with the same key. */
    private static long round(Zab zab, String name) {
        // Fills a segment.
        for (int i = 0; i < 8; i++) {
            zab.config().put("padding", new byte[8192]).join();
        }
        zab.config().delete("padding").join();
        tenants(zab)
                .put("tenant-" + zab.counter("rounds").addAndGet(1).join() % 3, 1)
                .join();
        zab.latch(name + "-latch", 2).countDown(name).join();
        zab.semaphore(name + "-permits", 3).acquire(2).join();
        zab.readWriteLock(name + "-rw").read().acquire().join();
        zab.election(name + "-election").withPayload(name).campaign().join();

        Hold hold = zab.lock(name).acquire().join();
        var _ = hold.lost().thenRun(hold::close);
        zab.lock(name).forceRelease(hold.token()).join();

        // An HTTP client's marker outlives its hold. The lock passes on at once only before version 8.
        holdWithMarker(zab, name + "-http", "500").release().join();
        zab.lock(name + "-http").acquire().join().release().join();
        zab.config().delete(".locks/" + name + "-http").join();
        lingersAfterAForcedRelease(zab, name + "-forced");

        zab.queue("failing", Codec.strings()).offer(name).join();
        zab.queue("failing", Codec.strings(), QueueOptions.defaults().maxAttempts(1))
                .take(LONG, SHORT)
                .join()
                .ifPresent(message -> message.nack(SHORT).join());

        WorkQueue<String> mails = zab.queue("mails", Codec.strings());
        mails.cancel(mails.offer("cancelled", 0, LONG).join()).join();
        mails.offer(name, OfferOptions.defaults().delay(SHORT).key(name).keyRetention(SHORT))
                .join();
        return mails.offer("once", OfferOptions.defaults().key("once").keyRetention(LONG))
                .join();
    }

    /** Returns whether a lock stays taken after two forced releases, and leaves it free. */
    private static boolean lingersAfterAForcedRelease(Zab zab, String name) {
        Hold hold = holdWithMarker(zab, name, "999999");
        var _ = hold.lost().thenRun(hold::close);
        zab.lock(name).forceRelease(hold.token()).join();
        zab.lock(name).forceRelease(hold.token()).join();
        boolean lingers = !zab.lock(name).holders().join().isEmpty();
        zab.config().delete(".locks/" + name).join();
        zab.lock(name).acquire().orTimeout(1, TimeUnit.MINUTES).join().release().join();
        return lingers;
    }

    /** Takes a lock as the lock routes do for an HTTP client. */
    private static Hold holdWithMarker(Zab zab, String name, String ttlMillis) {
        Hold hold = zab.lock(name).acquire().join();
        zab.config()
                .txn()
                .ifHeld(hold)
                .put(".locks/" + name, ttlMillis.getBytes(UTF_8))
                .commit()
                .join();
        return hold;
    }

    private static void version3Round(Zab zab, String name) {
        zab.queue("mails", Codec.strings())
                .offerAt(name + "-timed", Instant.now().plus(SHORT))
                .join();

        Coordination shop = zab.inNamespace("shop");
        shop.lock(name + "-lock").acquire().join();
        WorkQueue<String> orders =
                shop.queue(name, Codec.strings(), QueueOptions.defaults().maxAttempts(1));
        orders.offerAt("later", Instant.now().plus(LONG)).join();
        orders.offer("declined").join();
        orders.take(LONG, Duration.ofMinutes(1))
                .join()
                .orElseThrow()
                .nack(SHORT, "card declined")
                .join();
        String cause = orders.deadLetters(0, 1).join().get(0).cause();
        if (!cause.contains("card declined")) {
            throw new AssertionError("The dead letter has the wrong cause: " + cause);
        }
    }

    private static void version4Round(Zab zab, String name) {
        QueueOptions options = QueueOptions.defaults().maxAttempts(2).countCrashes(false);
        WorkQueue<String> payments = zab.queue(name + "-payments", Codec.strings(), options);
        payments.offer("declined").join();
        for (String cause : List.of("first failure", "second failure")) {
            payments.take(LONG, Duration.ofMinutes(1))
                    .join()
                    .orElseThrow()
                    .nack(Duration.ZERO, cause)
                    .join();
        }

        // The process reports to the cluster that it rejects this value.
        zab.config().setting("port", Codec.longs(), 80L);
        zab.config().put("port", new byte[1]).join();
    }

    private static void version5Round(Zab zab, String name) {
        WorkQueue<String> invoices = zab.queue(name + "-invoices", Codec.strings());
        invoices.offer("moved", OfferOptions.defaults().key("moved").delay(LONG))
                .join();
        invoices.rescheduleByKey("moved", Instant.now().plus(LONG)).join();
        invoices.rescheduleByKey("moved", Duration.ZERO).join();
        invoices.take(LONG, SHORT)
                .join()
                .ifPresent(message -> message.nack(LONG, "no address").join());
        invoices.offer("cancelled", OfferOptions.defaults().key("cancelled")).join();
        invoices.cancelByKey("cancelled").join();
    }

    /** Drains a backlog with a consumer that may take messages ahead. */
    private static void version6Round(Zab zab, String name) {
        WorkQueue<Long> clicks = zab.queue(name + "-clicks", Codec.longs());
        int count = 200;
        LongStream.range(0, count).mapToObj(clicks::offer).toList().forEach(CompletableFuture::join);
        CompletableFuture<Void> drained = new CompletableFuture<>();
        Set<Long> seen = ConcurrentHashMap.newKeySet();
        var consumer = clicks.consume(1, ConsumerOptions.defaults().prefetch(32), click -> {
            if (seen.add(click.value()) && seen.size() == count) {
                drained.complete(null);
            }
        });
        drained.orTimeout(1, TimeUnit.MINUTES).join();
        consumer.stop().join();
    }

    private static WorkGroup tenants(Zab zab) {
        return zab.workGroup("tenants", WorkOptions.defaults().gracePeriod(LONG));
    }

    /** Differs on the node that proposed last. */
    private static final class Diverging implements StateMachine {
        private final int self;
        private boolean proposed;

        Diverging(int self) {
            this.self = self;
        }

        @Override
        public byte[] apply(Transaction transaction) {
            proposed = transaction.proposer().value() == self;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            boolean view = proposed;
            return out -> out.writeBoolean(view);
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            proposed = in.readBoolean();
        }
    }
}
