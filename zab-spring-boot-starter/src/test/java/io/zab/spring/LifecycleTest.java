package io.zab.spring;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static io.zab.spring.Contexts.node;
import static io.zab.spring.Contexts.peers;
import static io.zab.spring.Contexts.singleNode;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import jakarta.annotation.PreDestroy;
import java.io.DataInputStream;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.support.GenericApplicationContext;

@Tag("integration")
class LifecycleTest {
    @TempDir
    Path directory;

    @Test
    void beansUseTheRecipesWhileTheyAreCreatedAndDestroyed() {
        AtomicReference<Visitor> visitor = new AtomicReference<>();
        singleNode(directory).withBean(Visitor.class).run(context -> visitor.set(context.getBean(Visitor.class)));

        assertThat(visitor.get().atStart).isEqualTo(1);
        assertThat(visitor.get().atEnd).isEqualTo(2);
    }

    @Test
    void beanThatDependsOnTheNodeUsesAMountWhileItIsCreatedAndDestroyed() {
        AtomicReference<Depositor> depositor = new AtomicReference<>();
        singleNode(directory)
                .withUserConfiguration(TotalConfiguration.class, Depositor.class)
                .run(context -> depositor.set(context.getBean(Depositor.class)));

        assertThat(depositor.get().atEnd).isEqualTo(12);
    }

    @Test
    void closingTheContextFreesThePortAndTheDirectoryAndKeepsTheState() {
        // Spring caches the contexts of other test classes, with their nodes.
        var earlier = Thread.getAllStackTraces().keySet();
        var runner = singleNode(directory);
        AtomicReference<ZabNode> first = new AtomicReference<>();
        runner.run(context -> {
            first.set(context.getBean(ZabNode.class));
            context.getBean(Coordination.class).counter("visits").addAndGet(7).get();
        });

        assertThat(first.get().status().role()).isEqualTo(Role.STOPPED);
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("zab-") && !earlier.contains(thread));
        runner.run(context -> assertThat(
                        context.getBean(Coordination.class).counter("visits").get())
                .succeedsWithin(DEADLINE)
                .isEqualTo(7L));
    }

    @Test
    void contextStartsWithoutAQuorumAndTheClusterFormsLater() {
        String peers = peers(2);
        node(1, peers, directory).run(first -> {
            ZabNode waiting = first.getBean(ZabNode.class);
            assertThat(waiting.status().ready()).isFalse();

            node(2, peers, directory)
                    .withPropertyValues("zab.startup-timeout=1m")
                    .run(second -> {
                        assertThat(second.getBean(Coordination.class).mount().activeVersion())
                                .isPositive();
                        await("the first node is ready", () -> waiting.status().ready());
                    });
        });
    }

    @Test
    void startupTimeoutFailsTheStartAndClosesTheNode() {
        var runner = node(1, peers(3), directory);
        runner.withPropertyValues("zab.startup-timeout=50ms")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("zab.startup-timeout of 50 ms"));

        runner.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void failureOfAnotherBeanClosesTheNode() {
        var runner = singleNode(directory);
        runner.withBean(Broken.class).run(context -> assertThat(context).hasFailed());

        runner.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void nodeStartsDespiteLazyInitialization() {
        singleNode(directory)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(_ -> assertThat(directory.resolve("node-1")).isNotEmptyDirectory());
    }

    @Test
    void beanThatTheNodeNeedsMayRefreshAChildContext() {
        Contexts.standalone(directory)
                .withUserConfiguration(WithChildContext.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class WithChildContext {
        @Bean
        StateMachine echo(ApplicationContext parent) {
            try (GenericApplicationContext child = new GenericApplicationContext(parent)) {
                child.refresh();
            }
            return new Echo();
        }
    }

    @Test
    void disabledStarterNeedsNoPropertiesAndAddsNoBeans() {
        Contexts.unconfigured()
                .withPropertyValues("zab.enabled=false")
                .run(context -> assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.startsWith("zab")));
    }

    @Test
    void optionalLibrariesMayBeAbsent() {
        singleNode(directory)
                .withClassLoader(new FilteredClassLoader(
                        "net.javacrumbs",
                        "io.micrometer",
                        "org.springframework.integration",
                        "org.springframework.transaction",
                        "org.springframework.boot.actuate",
                        "org.springframework.boot.health"))
                .run(context -> assertThat(context.getBeanDefinitionNames())
                        .filteredOn(name -> name.matches("zab[A-Z].*") && !name.endsWith("Configuration"))
                        .containsOnly(
                                "zabEventPublisher",
                                "zabManagedNode",
                                "zabNode",
                                "zabCoordination",
                                "zabClusterAdmin",
                                "zabEmbedded",
                                "zabJsonCodecs",
                                "zabQueueTemplate",
                                "zabServiceLinks",
                                "zabMethodLifecycle"));
    }

    @Test
    void nodeUsesTheStateMachineAndTransportBeans() {
        Contexts.unconfigured()
                .withPropertyValues("zab.id=1", "zab.peers=1=unused.invalid:1", "zab.data-dir=" + directory)
                .withBean(Transport.class, () -> new InMemoryNetwork().transport(1))
                .withBean(Echo.class)
                .run(context -> assertThat(context.getBean(ZabNode.class)
                                .propose(new byte[] {4, 2}, DEADLINE)
                                .get()
                                .result())
                        .containsExactly(4, 2));
    }

    static class Visitor {
        private final Coordination zab;
        final long atStart;
        long atEnd;

        Visitor(Coordination zab) throws Exception {
            this.zab = zab;
            atStart = zab.counter("visits").addAndGet(1).get(1, MINUTES);
        }

        @PreDestroy
        void leave() throws Exception {
            atEnd = zab.counter("visits").addAndGet(1).get(1, MINUTES);
        }
    }

    @DependsOn("zabNode")
    static class Depositor {
        private final Mount<Total.Command, Long, Total> total;
        long atEnd;

        Depositor(Mount<Total.Command, Long, Total> total) throws Exception {
            this.total = total;
            total.propose(new Total.Add(5)).get();
        }

        @PreDestroy
        void leave() throws Exception {
            atEnd = total.propose(new Total.Add(7)).get();
        }
    }

    static class Broken {
        Broken(ZabNode node) {
            throw new IllegalStateException("Broken after node " + node.status().id() + " has started");
        }
    }

    static class Echo implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            byte[] copy = new byte[transaction.payload().remaining()];
            transaction.payload().get(copy);
            return copy;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }
}
