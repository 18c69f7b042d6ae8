package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.spring.AnnotatedMethodsTest.Events;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.task.TaskDecorator;
import tools.jackson.databind.json.JsonMapper;

/** Applies Spring's expressions, observations, decorators, threads and shutdown timeout to jobs and listeners. */
@Tag("integration")
class MethodSettingsTest {
    @TempDir
    Path directory;

    private final Events events = new Events();

    record Repeated(Events events) {
        @ZabScheduled(fixedDelay = "1h", enabled = "false")
        @ZabScheduled(fixedDelay = "#{T(java.time.Duration).ofHours(1)}", initialDelay = "0")
        @ZabScheduled(fixedDelay = "1h", initialDelay = "1h")
        void run(JobRun run) {
            events.add(run.name());
        }

        @ZabListener(value = "off", enabled = "${listen:false}")
        @ZabListener(value = "#{'${queue:A}'.toLowerCase()}", concurrency = "#{1 + 1}")
        @ZabListener("b")
        void handle(String text) {
            events.add(text);
        }
    }

    @Test
    void eachRepeatedAnnotationFollowsItsExpressionsAndItsSwitch() {
        application().withBean("bean", Repeated.class, events).run(context -> {
            List.of("off", "a", "b")
                    .forEach(queue -> context.getBean(ZabTemplate.class).send(queue, queue));

            assertThat(List.of(events.next(), events.next(), events.next())).containsOnly("bean.run.2", "a", "b");
            assertThat(context.getBean(Zab.class).overview().jobs())
                    .map(JobStatus::name)
                    .containsOnly("bean.run.2", "bean.run.3");
        });
        assertThat(events.queue).isEmpty();
    }

    record Payments(Events events) {
        @ZabListener(value = "payments", maxAttempts = "1", countCrashes = "${count}")
        void handle(String text) {
            events.add(text);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "false, 1"})
    void crashUsesUpTheOnlyAttemptUnlessCountCrashesIsFalse(String count, int calls) {
        application().run(context -> {
            context.getBean(ZabTemplate.class).send("payments", "charge");
            var queue = context.getBean(Zab.class).queue("payments", Codec.bytes());
            // A node that closes while it holds a message counts as crashed.
            assertThat(queue.take(Duration.ofHours(1), Duration.ofMinutes(1)).get())
                    .isPresent();
        });
        application()
                .withPropertyValues("count=" + count)
                .withBean(Payments.class, events)
                .run(context -> {
                    var queue = context.getBean(Zab.class).queue("payments", Codec.bytes());
                    await(
                            "it is handled or dead",
                            () -> !events.queue.isEmpty() || queue.stats().get().dead() == 1);
                });
        assertThat(events.queue).hasSize(calls);
    }

    @Test
    void countCrashesMustBeTrueOrFalse() {
        application()
                .withPropertyValues("count=no")
                .withBean(Payments.class, events)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("countCrashes is \"no\""));
    }

    /** A consumer warns if it has a prefetch and maxAttempts, which shows the options that it got. */
    record Bulk() {
        @ZabListener(value = "bulk", maxAttempts = "3", prefetch = "${ahead}", options = "${bean}")
        void handle(String text) {}
    }

    @ParameterizedTest
    @CsvSource({"'', '', false", "64, '', true", "'', eager, true", "0, eager, false"})
    @ExtendWith(OutputCaptureExtension.class)
    void prefetchOfTheAnnotationOverridesThatOfTheOptionsBean(
            String ahead, String bean, boolean prefetches, CapturedOutput output) {
        Logger log = (Logger) LoggerFactory.getLogger(Coordination.class);
        log.setLevel(Level.WARN);
        try {
            application()
                    .withPropertyValues("ahead=" + ahead, "bean=" + bean)
                    .withBean(
                            "eager",
                            ConsumerOptions.class,
                            () -> ConsumerOptions.defaults().prefetch(8))
                    .withBean(Bulk.class)
                    .run(context -> {
                        context.getBean(ZabTemplate.class).send("bulk", "text");
                        var queue = context.getBean(Zab.class).queue("bulk", Codec.bytes());
                        await("it is handled", () -> queue.stats().get().bytes() == 0);
                    });
        } finally {
            log.setLevel(null);
        }
        assertThat(output.getAll().contains("ignores its prefetch")).isEqualTo(prefetches);
    }

    @Test
    void prefetchMustNotBeNegative() {
        application()
                .withPropertyValues("ahead=-1", "bean=")
                .withBean(Bulk.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("prefetch is \"-1\""));
    }

    interface Work {
        void run() throws Exception;
    }

    record Both(Work work) {
        @ZabScheduled(name = "job", fixedDelay = "1h")
        void run() throws Exception {
            work.run();
        }

        @ZabListener(value = "queue", maxAttempts = "1")
        void handle(String text) throws Exception {
            work.run();
        }
    }

    @Test
    void callsAreObservedAndTheJobPublishesItsLastSuccess() {
        MeterRegistry meters = new SimpleMeterRegistry();
        ObservationRegistry observations = ObservationRegistry.create();
        observations
                .observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build());
        both(() -> events.add(observations.getCurrentObservation() != null))
                .withBean(ObservationRegistry.class, () -> observations)
                .run(context -> {
                    context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));
                    assertThat(eventsOfBoth(context)).containsOnly(true);
                    await(
                            "the job has succeeded",
                            () -> meters.get("zab.jobs.last.success")
                                            .tag("name", "job")
                                            .gauge()
                                            .value()
                                    > 0);
                });

        assertThat(meters.get("zab.job.execution").tag("name", "job").timer().count())
                .isOne();
        assertThat(meters.get("zab.listener.execution")
                        .tag("name", "queue")
                        .timer()
                        .count())
                .isOne();
    }

    @Test
    void decoratorThatCatchesAFailureDoesNotAcknowledgeTheMessage() {
        TaskDecorator catching = task -> () -> {
            try {
                task.run();
            } catch (RuntimeException _) {
                events.add("caught");
            }
        };
        Work failing = () -> {
            throw new Exception("Thrown by the test");
        };
        both(failing).withBean(TaskDecorator.class, () -> catching).run(context -> {
            assertThat(eventsOfBoth(context)).containsOnly("caught");
            var queue = context.getBean(Zab.class).queue("queue", Codec.bytes());
            await("it is a dead letter", () -> queue.stats().get().dead() == 1);
        });
    }

    @Test
    void optionalDecoratorThatCannotDecorateIsSkipped() {
        TaskDecorator needsRequest = _ -> {
            throw new IllegalStateException("Thrown by the test");
        };
        both(() -> events.add("ran"))
                .withPropertyValues("zab.tasks.require-decorators=false")
                .withBean(TaskDecorator.class, () -> needsRequest)
                .run(context -> assertThat(eventsOfBoth(context)).containsOnly("ran"));
    }

    @Test
    void optionalDecoratorThatMissesItsContextBeforeTheCallIsSkipped() {
        TaskDecorator needsContext = _ -> () -> {
            throw new NullPointerException("Thrown by the test");
        };
        both(() -> events.add("ran"))
                .withPropertyValues("zab.tasks.require-decorators=false")
                .withBean(TaskDecorator.class, () -> needsContext)
                .run(context -> assertThat(eventsOfBoth(context)).containsOnly("ran"));
    }

    @Test
    void callsUseVirtualThreadsIfSpringDoes() {
        both(() -> events.add(Thread.currentThread().isVirtual()))
                .withPropertyValues("spring.threads.virtual.enabled=true")
                .run(context -> assertThat(eventsOfBoth(context)).containsOnly(true));
    }

    @Test
    void springsShutdownTimeoutAppliesUnlessTheOptionsSetOne() {
        CountDownLatch interrupted = new CountDownLatch(4);
        Work endless = () -> {
            events.add("started");
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
            }
        };
        both(endless)
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=0")
                .run(context -> {
                    assertThat(eventsOfBoth(context)).containsOnly("started");
                    Zab zab = context.getBean(Zab.class);
                    Schedule hourly = Schedule.fixedDelay(Duration.ofHours(1));
                    zab.job("in code", hourly, JobOptions.defaults()).run(_ -> endless.run());
                    zab.queue("other", Codec.bytes()).consume(1, _ -> endless.run());
                    context.getBean(ZabTemplate.class).send("other", "text");
                    // This timeout ends before zab's defaults would.
                    zab.job("own timeout", hourly, JobOptions.defaults().stopTimeout(Duration.ofSeconds(9)))
                            .run(_ -> {
                                events.add("started");
                                interrupted.await();
                                zab.counter("late").addAndGet(1).get();
                                events.add("finished");
                            });
                    assertThat(List.of(events.next(), events.next(), events.next()))
                            .containsOnly("started");
                });

        assertThat(events.queue).containsExactly("finished");
    }

    @Test
    void workRunsAlthoughAnOptionalDecoratorNeedsARequest() {
        TaskDecorator needsRequest = _ -> () -> {
            throw new IllegalArgumentException("Thrown by the test");
        };
        both(() -> events.add("ran"))
                .withPropertyValues("zab.tasks.require-decorators=false")
                .withBean(TaskDecorator.class, () -> needsRequest)
                .run(context -> {
                    context.getBean(ZabTemplate.class).send("queue", "text");
                    var queue = context.getBean(Zab.class).queue("queue", Codec.bytes());
                    await(
                            "the calls have ended",
                            () -> events.queue.size() == 2
                                    || queue.stats().get().dead() == 1);
                    assertThat(events.queue).containsExactly("ran", "ran");
                });
    }

    @Test
    void decoratorThatThrowsFailsTheCall() {
        TaskDecorator refusing = _ -> () -> {
            throw new IllegalArgumentException("Thrown by the test");
        };
        both(() -> events.add("ran"))
                .withBean(TaskDecorator.class, () -> refusing)
                .run(context -> {
                    context.getBean(ZabTemplate.class).send("queue", "text");
                    var queue = context.getBean(Zab.class).queue("queue", Codec.bytes());
                    await("it is a dead letter", () -> queue.stats().get().dead() == 1);
                });
        assertThat(events.queue).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void decoratorMayRunTheCallOnAnotherThread(boolean waits) {
        TaskDecorator handingOver = task -> () -> {
            Executor thread = call -> new Thread(call).start();
            CompletableFuture<Void> call =
                    CompletableFuture.runAsync(task, CompletableFuture.delayedExecutor(100, MILLISECONDS, thread));
            if (waits) {
                call.join();
            }
        };
        both(() -> events.add("ran"))
                .withBean(TaskDecorator.class, () -> handingOver)
                .run(context -> {
                    assertThat(eventsOfBoth(context)).containsOnly("ran");
                    Zab zab = context.getBean(Zab.class);
                    await(
                            "the run has succeeded",
                            () -> zab.jobControl("job")
                                            .status()
                                            .get()
                                            .orElseThrow()
                                            .runs(JobStatus.Outcome.SUCCEEDED)
                                    == 1);
                    var queue = zab.queue("queue", Codec.bytes());
                    await(
                            "the message is acknowledged",
                            () -> queue.stats().get().leased() == 0);
                    assertThat(queue.stats().get().dead()).isZero();
                });
    }

    @Test
    void callThatADecoratorHasNotBegunFailsAndNeverRuns() {
        List<Runnable> kept = new CopyOnWriteArrayList<>();
        both(() -> events.add("ran"))
                .withBean(TaskDecorator.class, () -> task -> () -> kept.add(task))
                .run(context -> {
                    context.getBean(ZabTemplate.class).send("queue", "text");
                    var queue = context.getBean(Zab.class).queue("queue", Codec.bytes());
                    await("it is a dead letter", () -> queue.stats().get().dead() == 1);
                });

        kept.forEach(Runnable::run);

        assertThat(events.queue).isEmpty();
    }

    @Test
    void workIsSwitchedOffButTheTemplateSends() {
        both(() -> events.add("ran"))
                .withPropertyValues("zab.tasks.enabled=false")
                .run(context -> {
                    context.getBean(ZabTemplate.class).send("queue", "text");
                    Zab zab = context.getBean(Zab.class);
                    assertThat(zab.queue("queue", Codec.bytes()).stats().get().ready())
                            .isOne();
                    assertThat(zab.overview().jobs()).isEmpty();
                });
        assertThat(events.queue).isEmpty();
    }

    @Test
    void queueHasTheSameTagInAllMeters() {
        MeterRegistry meters = new SimpleMeterRegistry();
        ObservationRegistry observations = ObservationRegistry.create();
        observations
                .observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build());
        Work failing = () -> {
            throw new Exception("Thrown by the test");
        };
        both(failing)
                .withPropertyValues("zab.namespace=shop", "zab.metrics.recipe-names=named")
                .withBean(ObservationRegistry.class, () -> observations)
                .run(context -> {
                    context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));
                    List.of("named", "unnamed", "queue")
                            .forEach(queue -> context.getBean(ZabTemplate.class).send(queue, "text"));
                    await("the dead letter is counted", () -> depth(meters, "(other)", "shop:queue", "dead") == 1);

                    assertThat(depth(meters, "(other)", "(other)", "dead")).isZero();
                    assertThat(depth(meters, "(other)", "(other)", "ready")).isOne();
                    assertThat(depth(meters, "named", "shop:named", "ready")).isOne();
                    assertThat(meters.getMeters())
                            .filteredOn(
                                    meter -> "shop:queue".equals(meter.getId().getTag("queue")))
                            .map(meter -> meter.getId().getName())
                            .contains("zab.consumer.active", "zab.consumer.deliveries", "zab.listener.execution");
                });
    }

    private static double depth(MeterRegistry meters, String name, String queue, String state) {
        return meters.get("zab.queue.depth")
                .tags("name", name, "queue", queue, "state", state)
                .gauge()
                .value();
    }

    record Daily(Runnable priceImport) {
        @ZabScheduled(fixedRate = "24h", initialDelay = "1s")
        void atMidnight() {}

        @ZabScheduled(fixedDelay = "24h", initialDelay = "1s")
        void refresh() {
            priceImport.run();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void jobWithAnInitialDelayRunsAfterItOrWarns(CapturedOutput log) {
        application()
                .withBean("daily", Daily.class, () -> new Daily(() -> events.add("ran")))
                .run(_ -> assertThat(events.next()).isEqualTo("ran"));

        assertThat(log.getAll().lines().filter(line -> line.contains("initialDelay")))
                .singleElement()
                .asString()
                .contains("daily.atMidnight", "T00:00:00Z", "fixedDelay");
    }

    record Archive(Events events, CountDownLatch closing) {
        @EventListener(ContextClosedEvent.class)
        void onClose() {
            closing.countDown();
        }

        @ZabScheduled(fixedDelay = "1h")
        void run() throws InterruptedException {
            events.add("began");
            closing.await();
            events.add("finished");
        }
    }

    @Test
    void jobHearsTheCloseEventAndEndsBeforeUnrelatedBeansStop() {
        archive().run(_ -> assertThat(List.of(events.next(), events.next())).contains("began"));

        assertThat(events.queue).containsExactly("finished", "stopped", "destroyed");
    }

    @Test
    void jobCanEndBeforeTheCloseEventReachesOtherListeners() {
        archive()
                .withPropertyValues(
                        "zab.tasks.wait-in-close-event=true", "spring.lifecycle.timeout-per-shutdown-phase=200ms")
                .run(_ -> assertThat(List.of(events.next(), events.next())).contains("began"));

        assertThat(events.queue).containsExactly("stopped", "destroyed");
    }

    private ApplicationContextRunner archive() {
        return application()
                .withBean(AnnotatedMethodsTest.Database.class, events)
                .withBean(Archive.class, events, new CountDownLatch(1));
    }

    private List<Object> eventsOfBoth(ApplicationContext context) throws InterruptedException {
        context.getBean(ZabTemplate.class).send("queue", "text");
        return List.of(events.next(), events.next());
    }

    private ApplicationContextRunner both(Work work) {
        return application().withBean(Both.class, work);
    }

    private ApplicationContextRunner application() {
        return Contexts.standalone(directory).withBean(JsonMapper.class, () -> new JsonMapper());
    }
}
