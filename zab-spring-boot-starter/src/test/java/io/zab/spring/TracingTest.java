package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import brave.Span.Kind;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.micrometer.tracing.Tracer;
import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.process.queue.Traced;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.brave.autoconfigure.BraveAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Follows traces from {@link ZabTemplate} to {@link ZabListener} methods, with Spring Boot's Brave tracer. */
@Tag("integration")
@Timeout(180)
class TracingTest {
    private static final Logger LOG = LoggerFactory.getLogger(TracingTest.class);

    @TempDir
    Path directory;

    private final List<MutableSpan> spans = new CopyOnWriteArrayList<>();
    private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();

    public record Order(int id) {}

    interface Parcels {
        void create(Order order);
    }

    class Shipping {
        private final Parcels parcels = _ -> logged.add(MDC.get("traceId") + " " + MDC.get("customer"));

        @ZabListener("orders")
        public void ship(Order order) {
            LOG.info("Shipping order {}", order.id());
            parcels.create(order);
        }

        @ZabListener(value = "fragile", maxAttempts = "2", options = "eager")
        public void fail(Order order) {
            logged.add(MDC.get("traceId"));
            throw new IllegalStateException("broken");
        }
    }

    @Test
    void traceContinuesFromOneClientToAnother() {
        try (TestServer server = TestServer.start()) {
            followOrders(Contexts.client(server, "billing", "shipping"), Contexts.client(server, "shipping"));
        }
    }

    @Test
    void traceContinuesFromOneNodeToAnother() {
        String peers = Contexts.peers(2);
        followOrders(
                Contexts.node(1, peers, directory).withPropertyValues("zab.namespace=billing"),
                Contexts.node(2, peers, directory).withPropertyValues("zab.namespace=shipping"));
    }

    private void followOrders(ApplicationContextRunner sender, ApplicationContextRunner listener) {
        traced(sender)
                .run(billing -> shipping(listener).run(shipping -> {
                    ZabTemplate template = billing.getBean(ZabTemplate.class);
                    Order order = new Order(1042);

                    String direct = inRequest(billing, "ada", () -> place(template, order));
                    assertThat(logged.take()).isEqualTo(direct + " ada");
                    await(
                            "both spans have ended",
                            () -> spansOf(direct, Kind.CONSUMER).size() == 1);
                    MutableSpan send = spansOf(direct, Kind.PRODUCER).get(0);
                    MutableSpan receive = spansOf(direct, Kind.CONSUMER).get(0);
                    assertThat(send.name()).isEqualTo("shipping:orders send");
                    assertThat(receive.name()).isEqualTo("orders");
                    assertThat(receive.parentId()).isEqualTo(send.id());

                    OfferOptions later = OfferOptions.defaults().key("key").delay(Duration.ofMillis(50));
                    String committed = inRequest(
                            billing,
                            "bob",
                            () -> commit(() -> template.inNamespace("shipping").send("fragile", order, later)));
                    assertThat(List.of(logged.take(), logged.take())).containsOnly(committed);
                    WorkQueue<byte[]> fragile = shipping.getBean(Zab.class).queue("fragile", Codec.bytes());
                    await("the message is dead", () -> fragile.stats().get().dead() == 1);
                    assertThat(spansOf(committed, Kind.CONSUMER))
                            .allMatch(span -> span.error() != null)
                            .extracting(span -> span.tag("message.attempt"))
                            .containsExactly("1", "2");

                    fragile.redrive(fragile.deadLetters(0, 1).get().get(0).id()).get();
                    assertThat(logged.take()).isEqualTo(committed);
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendThatWaitsForANewClusterKeepsItsContext(boolean inTransaction) {
        String peers = Contexts.peers(2);
        traced(Contexts.node(1, peers, directory)).run(first -> {
            CompletableFuture<Void> sent = beginSend(first, inTransaction);

            Contexts.node(2, peers, directory).run(_ -> {
                sent.get();
                assertThat(nextTrace(first)).contains("traceparent:");
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendThatWaitsForTheFirstConnectionKeepsItsContext(boolean inTransaction) {
        try (TestServer server = TestServer.start()) {
            server.closePort();
            traced(unconnected(server)).run(context -> {
                CompletableFuture<Void> sent = beginSend(context, inTransaction);

                server.openPort();

                sent.get();
                assertThat(nextTrace(context)).contains("traceparent:");
            });
        }
    }

    @Test
    void sendWithAContextFailsAtItsDeadlineIfTheClientNeverConnects() {
        try (TestServer server = TestServer.start()) {
            server.closePort();
            traced(unconnected(server))
                    .withPropertyValues("zab.propose-timeout=200ms")
                    .run(context -> assertThatThrownBy(() -> send(context, 1))
                            .isInstanceOf(DeadlinePassedException.class)
                            .hasMessageStartingWith("Not applied within 200 ms"));
        }
    }

    private static ApplicationContextRunner unconnected(TestServer server) {
        return Contexts.client(server, "shop").withPropertyValues("zab.startup-timeout=0s");
    }

    /** Returns when the sending thread waits. */
    private static CompletableFuture<Void> beginSend(ApplicationContext context, boolean inTransaction)
            throws Exception {
        Runnable send = () -> send(context, 1);
        Runnable work = inTransaction ? () -> commit(send) : send;
        CompletableFuture<Thread> sender = new CompletableFuture<>();
        CompletableFuture<Void> sent = CompletableFuture.runAsync(
                () -> {
                    sender.complete(Thread.currentThread());
                    work.run();
                },
                task -> new Thread(task).start());
        await("the send waits", () -> sender.get().getState().name().endsWith("WAITING") || sent.isDone());
        return sent;
    }

    private static void place(ZabTemplate template, Order order) {
        LOG.info("Placed order {}", order.id());
        template.inNamespace("shipping").send("orders", order);
    }

    @EnableAsync
    @EnableTransactionManagement
    public static class Outbox {
        private final ZabTemplate template;

        public Outbox(ZabTemplate template) {
            this.template = template;
        }

        @Bean
        static TaskDecorator propagateTraces() {
            return new ContextPropagatingTaskDecorator();
        }

        @Async
        @TransactionalEventListener
        public void relay(Order order) {
            template.send("orders", order);
        }
    }

    @Test
    void traceContinuesThroughAnAsynchronousRelayWithTheDecorator() {
        shipping(Contexts.standalone(directory))
                .withConfiguration(AutoConfigurations.of(TaskExecutionAutoConfiguration.class))
                .withUserConfiguration(Outbox.class)
                .run(context -> {
                    String trace = inRequest(context, "ada", () -> commit(() -> context.publishEvent(new Order(1))));
                    assertThat(logged.take()).startsWith(trace);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"w3c", "b3", "b3_multi"})
    void traceContinuesWithoutBaggageThatIsTooLong(String format) {
        shipping(Contexts.standalone(directory))
                .withPropertyValues("management.tracing.propagation.type=" + format)
                .run(context -> {
                    String trace = inRequest(
                            context,
                            "c".repeat(600),
                            () -> context.getBean(ZabTemplate.class).send("orders", new Order(1)));

                    assertThat(logged.take()).startsWith(trace).doesNotContain("ccc".repeat(9));
                });
    }

    @Test
    void messageGoesWithoutAContextThatExceedsThePayloadLimit() {
        traced(Contexts.standalone(directory))
                .withPropertyValues("zab.payload-max=4KB")
                .run(context -> {
                    inRequest(context, "c".repeat(150), () -> send(context, 1));
                    assertThat(nextTrace(context)).contains("traceparent:");

                    inRequest(context, "c".repeat(150), () -> {
                        send(context, 3_900);
                        commit(() -> send(context, 3_900));
                    });
                    assertThat(List.of(nextTrace(context), nextTrace(context))).containsOnly("");
                });
    }

    @Test
    void contextsTakeNoCapacityFromTheMessagesOfATransaction() {
        traced(Contexts.standalone(directory))
                .withPropertyValues("zab.template.buffer-max=4000B")
                .run(context -> {
                    for (int round = 0; round < 2; round++) {
                        commit(() -> IntStream.range(0, 12).forEach(_ -> send(context, 1)));

                        assertThat(IntStream.range(0, 12)
                                        .mapToObj(_ -> nextTrace(context).isEmpty()))
                                .startsWith(false)
                                .endsWith(true);
                    }
                });
    }

    @Test
    void sendSucceedsAlthoughAnObservationHandlerThrows() {
        traced(Contexts.standalone(directory)).run(context -> {
            context.getBean(ObservationRegistry.class)
                    .observationConfig()
                    .observationHandler(new ObservationHandler<SenderContext<?>>() {
                        private boolean first = true;

                        @Override
                        public boolean supportsContext(Observation.Context observed) {
                            return observed instanceof SenderContext;
                        }

                        @Override
                        public void onStart(SenderContext<?> observed) {
                            if (first) {
                                first = false;
                                onStop(observed);
                            }
                        }

                        @Override
                        public void onStop(SenderContext<?> observed) {
                            throw new IllegalStateException("broken");
                        }
                    });

            send(context, 1);
            send(context, 1);

            assertThat(queue(context).stats().get().ready()).isEqualTo(2);
        });
    }

    @Test
    void nothingIsStoredWithoutATracer() {
        Contexts.standalone(directory)
                .withClassLoader(new FilteredClassLoader("io.micrometer.tracing", "brave"))
                .withConfiguration(AutoConfigurations.of(ObservationAutoConfiguration.class))
                .withBean(ObservationHandler.class, () -> _ -> true)
                .run(context -> {
                    Observation.createNotStarted("request", context.getBean(ObservationRegistry.class))
                            .observe(() -> send(context, 1));

                    assertThat(nextTrace(context)).isEmpty();
                });
    }

    private static void send(ApplicationContext context, int bytes) {
        context.getBean(ZabTemplate.class).send("raw", new byte[bytes], OfferOptions.defaults(), Codec.bytes());
    }

    private static WorkQueue<byte[]> queue(ApplicationContext context) {
        return context.getBean(Coordination.class).queue("raw", Codec.bytes(), QueueOptions.defaults());
    }

    private static String nextTrace(ApplicationContext context) {
        Delivery<byte[]> delivery =
                queue(context).take(Contexts.DEADLINE, Contexts.DEADLINE).join().orElseThrow();
        return ((Traced) delivery).trace();
    }

    private static void commit(Runnable work) {
        new TransactionTemplate(new PseudoTransactionManager()).executeWithoutResult(_ -> work.run());
    }

    /** Runs the work as a web request would, with baggage, and returns the id of its trace. */
    private static String inRequest(ApplicationContext context, String customer, Runnable work) {
        Tracer tracer = context.getBean(Tracer.class);
        return Observation.createNotStarted("request", context.getBean(ObservationRegistry.class))
                .observe(() -> {
                    try (var _ = tracer.createBaggageInScope("customer", customer)) {
                        work.run();
                        return tracer.currentSpan().context().traceId();
                    }
                });
    }

    private List<MutableSpan> spansOf(String trace, Kind kind) {
        return spans.stream()
                .filter(span -> span.traceId().equals(trace) && span.kind() == kind)
                .toList();
    }

    private ApplicationContextRunner shipping(ApplicationContextRunner application) {
        return traced(application)
                .withBean(Shipping.class, () -> new Shipping())
                .withBean(
                        "eager",
                        ConsumerOptions.class,
                        () -> ConsumerOptions.defaults().backoff(Duration.ofMillis(10), Duration.ofMillis(10)));
    }

    private ApplicationContextRunner traced(ApplicationContextRunner application) {
        return application
                .withConfiguration(AutoConfigurations.of(
                        ObservationAutoConfiguration.class,
                        MicrometerTracingAutoConfiguration.class,
                        BraveAutoConfiguration.class))
                .withPropertyValues(
                        "management.tracing.sampling.probability=1.0",
                        "management.tracing.baggage.remote-fields=customer",
                        "management.tracing.baggage.correlation.fields=customer")
                .withBean(JsonMapper.class, () -> new JsonMapper())
                .withBean(SpanHandler.class, () -> new SpanHandler() {
                    @Override
                    public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                        return spans.add(span);
                    }
                });
    }
}
