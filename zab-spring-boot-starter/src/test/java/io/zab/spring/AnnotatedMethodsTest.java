package io.zab.spring;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.Delivery;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@link ZabScheduled} and {@link ZabListener} methods. */
@Tag("integration")
class AnnotatedMethodsTest {
    @TempDir
    Path directory;

    private final Events events = new Events();

    record Order(UUID id) {}

    private static final Order ORDER = new Order(new UUID(1, 2));

    static final class Events {
        final BlockingQueue<Object> queue = new LinkedBlockingQueue<>();

        void add(Object event) {
            queue.add(event);
        }

        Object next() throws InterruptedException {
            return queue.poll(DEADLINE.toSeconds(), SECONDS);
        }
    }

    record Ticks(Events events) {
        @ZabScheduled(fixedRate = "${tick}")
        void tick(JobRun run) {
            events.add(run.scheduledTime());
        }

        @ZabScheduled(name = "ticks.tick", cron = "${off:-}")
        void disabled() {
            events.add("disabled");
        }
    }

    @Test
    void eachOccurrenceRunsOnOneOfThreeInstances() {
        InMemoryNetwork network = new InMemoryNetwork();
        member(network, 1)
                .run(first -> member(network, 2)
                        .run(second -> member(network, 3).run(third -> {
                            await("it ran often", () -> events.queue.size() >= 10);
                            // Without a quorum, the last instance would wait for its stop timeout.
                            List.of(first, second, third).forEach(each -> each.stop());
                        })));

        assertThat(events.queue).hasOnlyElementsOfType(Instant.class).doesNotHaveDuplicates();
    }

    private ApplicationContextRunner member(InMemoryNetwork network, int id) {
        return Contexts.node(id, "1=a:1,2=b:1,3=c:1", directory)
                .withPropertyValues("tick=50ms")
                .withBean(Transport.class, () -> network.transport(id))
                .withBean("ticks", Ticks.class, () -> new Ticks(events));
    }

    record Failing(Events events) {
        @ZabScheduled(fixedRate = "50ms")
        void fail(JobRun run) {
            events.add(run.name());
            throw new AssertionError("Thrown by the test");
        }
    }

    @Test
    void lazyJobThatThrowsRunsAgainUnderItsDefaultName() {
        application()
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean("reports", Failing.class, events)
                .run(_ -> assertThat(List.of(events.next(), events.next())).containsOnly("reports.fail"));
    }

    record Yearly() {
        @ZabScheduled(name = "${job}", cron = "0 0 9 1 1 *", zone = "Asia/Tokyo")
        void greet() {}
    }

    @Test
    void cronFollowsItsZone() {
        application().withPropertyValues("job=greeting").withBean(Yearly.class).run(context -> {
            var job = context.getBean(Zab.class).coordination().jobControl("greeting");
            await(
                    "the job is known",
                    () -> job.status().get().flatMap(JobStatus::nextTime).isPresent());
            assertThat(job.status()
                            .get()
                            .flatMap(JobStatus::nextTime)
                            .orElseThrow()
                            .toString())
                    .endsWith("-01-01T00:00:00Z");
        });
    }

    abstract static class Retrying<T> {
        private final Events events;

        Retrying(Events events) {
            this.events = events;
        }

        @ZabListener(value = "${queue:orders}", concurrency = "2", maxAttempts = "2", options = "quick")
        void handle(Delivery<T> delivery) throws Exception {
            events.add(List.of(delivery.value(), delivery.attempt()));
            throw new Exception("Thrown by the test");
        }
    }

    static class RetryingOrders extends Retrying<List<Order>> {
        RetryingOrders(Events events) {
            super(events);
        }
    }

    @Test
    void inheritedListenerGetsItsGenericPayloadUntilItsLastAttempt() {
        application()
                .withBean(RetryingOrders.class, events)
                .withBean(
                        "quick",
                        ConsumerOptions.class,
                        () -> ConsumerOptions.defaults().backoff(Duration.ZERO, Duration.ZERO))
                .run(context -> {
                    var queue = context.getBean(Zab.class)
                            .queue("orders", context.getBean(JsonCodecs.class).of(Order[].class));
                    queue.offer(new Order[] {ORDER}).get();

                    assertThat(events.next()).isEqualTo(List.of(List.of(ORDER), 1));
                    assertThat(events.next()).isEqualTo(List.of(List.of(ORDER), 2));
                    await("it is a dead letter", () -> queue.stats().get().dead() == 1);
                });
    }

    static class Counting {
        @Bean
        static Codec<Long> longs() {
            return Codec.longs();
        }

        private final Events events;

        Counting(Events events) {
            this.events = events;
        }

        @ZabListener(value = "numbers", codec = "longs")
        void count(long number) {
            events.add(number);
        }
    }

    @Test
    void listenerWithACodecBeanNeedsNoMapper() {
        Contexts.standalone(directory).withBean(Counting.class, events).run(context -> {
            context.getBean(Zab.class).queue("numbers", Codec.longs()).offer(7L).get();

            assertThat(events.next()).isEqualTo(7L);
        });
    }

    interface Shipper {
        void ship(Order order) throws InterruptedException;
    }

    static class Shipping implements Shipper {
        private final Events events;

        Shipping(Events events) {
            this.events = events;
        }

        @Override
        @ZabListener("orders")
        public void ship(Order order) {
            events.add(order);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void methodIsCalledThroughTheProxyOfItsBean(boolean subclass) {
        BeanPostProcessor advisor = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (!(bean instanceof Shipping)) {
                    return bean;
                }
                ProxyFactory factory = new ProxyFactory(bean);
                factory.setProxyTargetClass(subclass);
                factory.addAdvice((MethodInterceptor) call -> {
                    events.add("advice");
                    return call.proceed();
                });
                return factory.getProxy(Shipping.class.getClassLoader());
            }
        };

        application()
                .withInitializer(context -> context.getBeanFactory().addBeanPostProcessor(advisor))
                .withBean(Shipping.class, events)
                .run(context -> {
                    offer(context);
                    assertThat(List.of(events.next(), events.next())).containsExactly("advice", ORDER);
                });
    }

    @Test
    void stoppedContextTakesNoMessageUntilItStartsAgain() {
        application().withBean(Shipping.class, events).run(context -> {
            context.stop();
            offer(context);
            assertThat(context.getBean(Zab.class)
                            .queue("orders", Codec.bytes())
                            .stats()
                            .get()
                            .ready())
                    .isEqualTo(1);
            assertThat(events.queue).isEmpty();

            context.start();

            assertThat(events.next()).isEqualTo(ORDER);
        });
    }

    @Test
    void listenerHasMetersAlsoAfterARestart() {
        MeterRegistry registry = new SimpleMeterRegistry();
        application().withBean(Shipping.class, events).run(context -> {
            context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(registry));
            context.stop();
            context.start();
            offer(context);

            var succeeded = registry.get("zab.consumer.deliveries")
                    .tags("name", "orders", "outcome", "succeeded")
                    .functionCounter();
            await("the delivery is counted", () -> succeeded.count() == 1);
        });

        assertThat(registry.getMeters()).isEmpty();
    }

    /** A bean that the listener uses. It is in the last phase that starts, and the first that stops. */
    static class Database implements SmartLifecycle, DisposableBean {
        private final Events events;
        private volatile boolean running;

        Database(Events events) {
            this.events = events;
        }

        @Override
        public void start() {
            running = true;
            events.add("started");
        }

        @Override
        public void stop() {
            running = false;
            events.add("stopped");
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public void destroy() {
            events.add("destroyed");
        }
    }

    record Slow(Events events, CountDownLatch finish, Database database) {
        @ZabListener("orders")
        void ship(Order order) throws InterruptedException {
            events.add("shipping");
            finish.await();
            events.add("shipped");
        }
    }

    @Test
    void listenerStartsAfterTheBeansThatItUsesAndFinishesBeforeTheyStop() {
        application().run(AnnotatedMethodsTest::offer);
        CountDownLatch finish = new CountDownLatch(1);

        application()
                .withBean(Events.class, () -> events)
                .withBean(CountDownLatch.class, () -> finish)
                .withBean(Database.class)
                .withBean(Slow.class)
                .run(context -> {
                    assertThat(List.of(events.next(), events.next())).containsExactly("started", "shipping");
                    SmartLifecycle methods = context.getBean("zabMethodLifecycle", SmartLifecycle.class);
                    CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
                    await("the shutdown has begun", () -> !methods.isRunning());
                    finish.countDown();
                    closed.get(DEADLINE.toSeconds(), SECONDS);
                });

        assertThat(events.queue).containsExactly("shipped", "stopped", "destroyed");
        application()
                .run(context -> assertThat(context.getBean(Zab.class).overview().queues())
                        .isEmpty());
    }

    @Test
    void consumerThatTheApplicationStartedEndsBeforeOtherBeansStop() {
        application()
                .withBean(Events.class, () -> events)
                .withBean(Database.class)
                .run(context -> {
                    offer(context);
                    context.getBean(Zab.class).queue("orders", Codec.bytes()).consume(1, _ -> {
                        events.add("shipping");
                        await("the shutdown waits for this handler", AnnotatedMethodsTest::isFinishingWork);
                        events.add("shipped");
                    });
                    assertThat(List.of(events.next(), events.next())).containsExactly("started", "shipping");
                });

        assertThat(events.queue).containsExactly("shipped", "stopped", "destroyed");
    }

    private static boolean isFinishingWork() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("finishBackgroundWork"));
    }

    static class HiddenListener {
        @Bean
        @Lazy
        Shipper shipper() {
            return new Shipping(new Events());
        }
    }

    @Test
    void lazyBeanWhoseDeclaredTypeHidesAListenerIsRefused() {
        application()
                .withUserConfiguration(HiddenListener.class)
                .run(context -> assertThatThrownBy(() -> context.getBean("shipper"))
                        .hasMessageContainingAll("Shipping.ship of bean \"shipper\"", "Declare it as Shipping"));
    }

    private ApplicationContextRunner application() {
        return Contexts.standalone(directory).withBean(JsonMapper.class, () -> new JsonMapper());
    }

    private static void offer(ApplicationContext context) throws Exception {
        context.getBean(Zab.class)
                .queue("orders", context.getBean(JsonCodecs.class).of(Order.class))
                .offer(ORDER)
                .get();
    }
}
