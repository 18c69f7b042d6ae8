package io.zab.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.election.Election;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Pins how the recipes interrupt, abandon and wait for each kind of the application's code. The kinds differ, and
 * released programs may rely on each difference. The code in these tests ignores its interrupt.
 */
@Tag("long")
@Timeout(120)
class ApplicationCodeTest {
    private static final Duration SHORT = Duration.ofMillis(100);
    /** Lets the code begin even if the machine stalls for two seconds. */
    private static final Duration RUN_TIME = Duration.ofMillis(2500);

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration GRACE = Duration.ofSeconds(1);

    private enum Kind {
        JOB,
        HANDLER,
        ELECTION,
        ITEM
    }

    @Test
    void onlyJobsAndElectionTasksGetTheCallersClassLoader() throws Exception {
        assertThat(forEachKind(call -> String.valueOf(call.start().hasCallersLoader)))
                .isEqualTo(results("true", "false", "true", "false"));
    }

    @Test
    void timeLimitAbandonsAllCodeButAnElectionTask() throws Exception {
        assertThat(forEachKind(call -> {
                    call.runTime = RUN_TIME;
                    call.stopTimeout = SHORT;
                    call.start();
                    if (call.kind == Kind.ITEM) {
                        call.zab.workGroup("code").remove("item").get(); // An item has only a stop timeout.
                    }
                    call.cluster.await(() -> !call.valid.getAsBoolean());
                    return call.resultAfter(GRACE.plus(SHORT));
                }))
                .isEqualTo(results(
                        "invalid, marked interrupt, abandoned",
                        "invalid, marked interrupt, abandoned",
                        "invalid, plain interrupt, awaited",
                        "invalid, no interrupt, abandoned"));
    }

    @Test
    void lostSessionInvalidatesAllCodeAndAbandonsNone() throws Exception {
        assertThat(forEachKind(call -> {
                    call.start().process.runLocked(() -> call.process.session().abandon("the test ended it"));
                    return call.resultAfter(GRACE);
                }))
                .isEqualTo(results(
                        "invalid, marked interrupt, awaited",
                        "invalid, marked interrupt, awaited",
                        "invalid, plain interrupt, awaited",
                        "invalid, no interrupt, awaited"));
    }

    @Test
    void nodeClosesAlthoughTheCodeIgnoresItsInterrupt() throws Exception {
        assertThat(forEachKind(call -> {
                    call.start().cluster.node(1).close();
                    return call.result();
                }))
                .isEqualTo(results(
                        "invalid, marked interrupt, awaited",
                        "invalid, marked interrupt, awaited",
                        "invalid, plain interrupt, awaited",
                        "invalid, no interrupt, awaited"));
    }

    @Test
    void codeThatClosesItsOwnHandleDoesNotWaitForItself() throws Exception {
        assertThat(forEachKind(call -> {
                    call.inside = () -> call.handle.get().close();
                    return call.start().result();
                }))
                .isEqualTo(results(
                        "valid, no interrupt, awaited",
                        "valid, no interrupt, awaited",
                        "valid, plain interrupt, awaited",
                        "valid, no interrupt, awaited"));
    }

    @Test
    void codeThatFinishesBackgroundWorkDoesNotWaitForItself() throws Exception {
        assertThat(forEachKind(call -> {
                    call.inside = call.zab::finishBackgroundWork;
                    return call.start().result();
                }))
                .allSatisfy((_, result) -> assertThat(result).isEqualTo("valid, no interrupt, awaited"));
    }

    /** This is also what the JVM's shutdown does under {@code ShutdownAction.INTERRUPT}. */
    @Test
    void finishingEndsAllCodeButAnElectionTaskAtItsOwnTimeout() throws Exception {
        assertThat(forEachKind(call -> {
                    call.stopTimeout = SHORT;
                    call.start().zab.finishBackgroundWork();
                    return call.resultAfter(SHORT);
                }))
                .isEqualTo(endedAtOwnTimeout());
    }

    @Test
    void defaultTimeoutDoesNotReplaceOneFromTheOptions() throws Exception {
        assertThat(forEachKind(call -> {
                    call.stopTimeout = SHORT;
                    call.start().zab.finishBackgroundWorkWithDefault(LONG);
                    return call.resultAfter(SHORT);
                }))
                .isEqualTo(endedAtOwnTimeout());
    }

    private static Map<Kind, String> endedAtOwnTimeout() {
        return results(
                "valid, marked interrupt, awaited",
                "invalid, marked interrupt, awaited",
                "valid, no interrupt, awaited",
                "invalid, no interrupt, abandoned");
    }

    @Test
    void callersTimeoutInterruptsJobsAndHandlersButOnlyEndsTheWaitForAnItem() throws Exception {
        assertThat(forEachKind(call -> {
                    call.start().zab.finishBackgroundWork(Duration.ZERO);
                    return call.resultAfter(SHORT);
                }))
                .isEqualTo(results(
                        "valid, marked interrupt, awaited",
                        "invalid, marked interrupt, awaited",
                        "valid, no interrupt, awaited",
                        "valid, no interrupt, awaited"));
    }

    @Test
    void finishingAnotherScopeLeavesAllCodeRunning() throws Exception {
        assertThat(forEachKind(call -> {
                    call.stopTimeout = SHORT;
                    call.start().zab.newScope().finishBackgroundWork();
                    return call.resultAfter(SHORT);
                }))
                .allSatisfy((_, result) -> assertThat(result).isEqualTo("valid, no interrupt, awaited"));
    }

    @Test
    void drainAtJvmShutdownEndsAtTheTimeoutsAndInterruptsNothing() throws Exception {
        assertThat(forEachKind(call -> {
                    call.stopTimeout = SHORT;
                    Engine.of(call.start().zab).drainBackgroundWork();
                    return call.resultAfter(GRACE);
                }))
                .isEqualTo(results(
                        "valid, no interrupt, awaited",
                        "valid, no interrupt, awaited",
                        "valid, no interrupt, awaited",
                        "invalid, no interrupt, abandoned"));
    }

    private static Map<Kind, String> results(String job, String handler, String election, String item) {
        return Map.of(Kind.JOB, job, Kind.HANDLER, handler, Kind.ELECTION, election, Kind.ITEM, item);
    }

    private interface Action {
        void run() throws Exception;
    }

    private interface Scenario {
        String run(Call call) throws Exception;
    }

    /** Runs the scenario for all kinds at once, each on a node of its own. */
    private static Map<Kind, String> forEachKind(Scenario scenario) throws Exception {
        Map<Kind, FutureTask<String>> tasks = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            tasks.put(kind, new FutureTask<>(() -> {
                try (Call call = new Call(kind)) {
                    return scenario.run(call);
                }
            }));
            new Thread(tasks.get(kind), "scenario-" + kind).start();
        }
        Map<Kind, String> results = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            results.put(kind, tasks.get(kind).get());
        }
        return results;
    }

    /** One call of the application's code, which blocks until the test asks for its result. */
    private static final class Call implements AutoCloseable {
        final TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
            Coordination created =
                    Coordination.create(CoordinationOptions.defaults().lease(LONG));
            builder.mount(created.mount());
            return created;
        });
        final Coordination zab = cluster.get(1);
        final RecipeProcess process = Engine.of(zab).process();
        final CompletableFuture<AutoCloseable> handle = new CompletableFuture<>();
        final Kind kind;
        Duration runTime = LONG;
        Duration stopTimeout = LONG;
        Action inside = () -> {};
        BooleanSupplier valid;
        boolean hasCallersLoader;

        private final ClassLoader loader = new ClassLoader(Call.class.getClassLoader()) {};
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final Semaphore mayReturn = new Semaphore(0);
        private final CompletableFuture<String> interrupt = new CompletableFuture<>();

        Call(Kind kind) {
            this.kind = kind;
        }

        /** Returns once the code has run {@link #inside} and is about to block. */
        Call start() throws Exception {
            WorkQueue<String> queue = zab.queue("messages", Codec.strings());
            queue.offer("message").get();
            zab.workGroup("code").put("item", 1).get();
            Job job = zab.job(
                    "job",
                    Schedule.every(Duration.ofDays(365)),
                    JobOptions.defaults().maxRunTime(runTime).stopTimeout(stopTimeout));
            ConsumerOptions consumer = ConsumerOptions.defaults()
                    .handlerTimeout(runTime)
                    .closeTimeout(stopTimeout)
                    .backoff(LONG, LONG);
            Election election = zab.election("election").withMaxHoldTime(runTime);

            ClassLoader before = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(loader);
            handle.complete(
                    switch (kind) {
                        case JOB -> job.run(run -> code(run::isValid));
                        case HANDLER -> queue.consume(1, consumer, delivery -> code(delivery::isValid));
                        case ELECTION -> election.run(hold -> code(hold::isValid));
                        case ITEM ->
                            zab.workGroup("code", WorkOptions.defaults().stopTimeout(stopTimeout))
                                    .join(1, new ItemHandler());
                    });
            Thread.currentThread().setContextClassLoader(before);
            if (kind == Kind.JOB) {
                var _ = job.trigger();
            }
            begun.get();
            return this;
        }

        private void code(BooleanSupplier isValid) {
            if (begun.isDone()) {
                return;
            }
            valid = isValid;
            hasCallersLoader = loader.equals(Thread.currentThread().getContextClassLoader());
            try {
                inside.run();
                begun.complete(null);
            } catch (Exception e) {
                begun.completeExceptionally(e);
            }
            mayReturn.acquireUninterruptibly();
            interrupt.complete(!Thread.interrupted() ? "no" : Interrupts.wasSent() ? "marked" : "plain");
        }

        /** Returns the result once the node has run all alarms that are due within the delay. */
        String resultAfter(Duration delay) throws Exception {
            Semaphore due = new Semaphore(0);
            process.runLocked(() -> process.scheduler().after(delay.toNanos(), due::release));
            due.acquire();
            return result();
        }

        /** Lets the code return. Reports its hold, its interrupt, and whether a closing node would still wait for it. */
        String result() throws Exception {
            String hold = valid.getAsBoolean() ? "valid" : "invalid";
            String wait = process.hasManagedTasks() ? "awaited" : "abandoned";
            mayReturn.release();
            return hold + ", " + interrupt.get() + " interrupt, " + wait;
        }

        @Override
        public void close() {
            mayReturn.release();
            cluster.close();
        }

        private final class ItemHandler implements WorkHandler {
            @Override
            public void start(String item, Hold hold) {
                code(hold::isValid);
            }

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        }
    }
}
