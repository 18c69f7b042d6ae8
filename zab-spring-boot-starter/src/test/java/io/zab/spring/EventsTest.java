package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static io.zab.spring.Contexts.singleNode;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.Role;
import io.zab.ZabNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

@Tag("integration")
class EventsTest {
    @TempDir
    Path directory;

    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    @Test
    void leadershipWonBeforeTheContextIsReadyIsPublishedAndRevokedAtShutdown() {
        long[] epoch = new long[1];
        singleNode(directory)
                .withPropertyValues("zab.startup-timeout=1m")
                .withBean(Recorder.class, events)
                .run(context -> {
                    Object granted = next();
                    epoch[0] = context.getBean(ZabNode.class).status().epoch();
                    assertThat(granted)
                            .isInstanceOfSatisfying(
                                    LeadershipGrantedEvent.class,
                                    event -> assertThat(event.epoch()).isBetween(1L, epoch[0]));
                });

        assertThat(List.copyOf(events)).last().isInstanceOf(LeadershipRevokedEvent.class);
    }

    @Test
    void listenerMayWaitForTheNode() {
        singleNode(directory)
                .withBean(Reader.class)
                .run(context -> assertThat(context.getBean(Reader.class).result)
                        .succeedsWithin(Contexts.DEADLINE)
                        .isEqualTo("read"));
    }

    @Test
    void listenerOfAFatalErrorMayCloseTheContext() {
        singleNode(directory)
                .withUserConfiguration(TotalConfiguration.class)
                .withBean(Closer.class)
                .run(context -> {
                    Closer closer = context.getBean(Closer.class);
                    ZabNode node = context.getBean(ZabNode.class);

                    failNode(context);

                    assertThat(closer.closed.get(1, MINUTES)).hasStackTraceContaining("negative amount");
                    assertThat(node.status().role()).isEqualTo(Role.STOPPED);
                    assertThat(context.isActive()).isFalse();
                    await("the event thread has ended", () -> !closer.thread.isAlive());
                });
    }

    @Test
    void slowListenerSkipsShortTermsAndEventsStillAlternate() throws Exception {
        CompletableFuture<Void> resume = new CompletableFuture<>();
        NodeEventPublisher publisher = new NodeEventPublisher(event -> {
            events.add(event);
            resume.join();
        });
        publisher.onLeading(1);
        publisher.start();
        assertThat(next()).isEqualTo(new LeadershipGrantedEvent(1));

        for (int epoch = 2; epoch <= 5; epoch++) {
            publisher.onNotLeading();
            publisher.onLeading(epoch);
        }
        resume.complete(null);

        assertThat(next()).isEqualTo(new LeadershipRevokedEvent(1));
        assertThat(next()).isEqualTo(new LeadershipGrantedEvent(5));
        publisher.stop();
        assertThat(events).containsExactly(new LeadershipRevokedEvent(5));
    }

    @Test
    void eventsContinueAfterAListenerThrowsAndAfterARestartOfTheLifecycle() throws Exception {
        List<Object> seen = new CopyOnWriteArrayList<>();
        NodeEventPublisher publisher = new NodeEventPublisher(event -> {
            seen.add(event);
            throw new IllegalStateException("This listener fails on purpose");
        });
        publisher.onLeading(3);
        publisher.start();
        await("the grant is published", () -> seen.size() == 1);
        publisher.stop();
        publisher.start();
        await("the grant is published again", () -> seen.size() == 3);
        publisher.stop();

        Object granted = new LeadershipGrantedEvent(3);
        Object revoked = new LeadershipRevokedEvent(3);
        assertThat(seen).containsExactly(granted, revoked, granted, revoked);
    }

    @SuppressWarnings("unchecked")
    static void failNode(ConfigurableApplicationContext context) {
        var _ = context.getBean("total", Mount.class).propose(new Total.Add(-1));
    }

    private Object next() throws InterruptedException {
        return events.poll(1, MINUTES);
    }

    record Recorder(BlockingQueue<Object> events) {
        @EventListener({LeadershipGrantedEvent.class, LeadershipRevokedEvent.class})
        void on(Object event) {
            events.add(event);
        }
    }

    static class Reader {
        final CompletableFuture<String> result = new CompletableFuture<>();
        private final ZabNode node;

        Reader(ZabNode node) {
            this.node = node;
        }

        @EventListener(LeadershipGrantedEvent.class)
        void read() throws Exception {
            result.complete(node.read(() -> "read").get(1, MINUTES));
        }
    }

    static class Closer {
        final CompletableFuture<Throwable> closed = new CompletableFuture<>();
        volatile Thread thread;
        private final ConfigurableApplicationContext context;

        Closer(ConfigurableApplicationContext context) {
            this.context = context;
        }

        @EventListener
        void close(NodeFailedEvent event) {
            thread = Thread.currentThread();
            context.close();
            closed.complete(event.cause());
        }
    }
}
