package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.embedded.Zab;
import io.zab.micrometer.RecipeMetrics;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.node.console.Listings;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobStatus;
import io.zab.spring.AnnotatedMethodsTest.Events;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import tools.jackson.databind.json.JsonMapper;

@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class SharedClusterTest {
    @TempDir
    Path directory;

    private final Events events = new Events();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.recipes");

    @BeforeEach
    void showWarnings() {
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void hideWarnings() {
        logger.setLevel(null);
    }

    record Service(Events events) {
        @ZabScheduled(name = "cleanup", fixedDelay = "1h")
        void run(JobRun run) {
            events.add(run.name());
        }

        @ZabListener("orders")
        void own(String text) {
            events.add("own " + text);
        }

        @ZabListener(value = "orders", namespace = "mail")
        void foreign(String text) {
            events.add("foreign " + text);
        }
    }

    private ApplicationContextRunner service(String... properties) {
        return Contexts.standalone(directory)
                .withPropertyValues(properties)
                .withBean(JsonMapper.class)
                .withBean(Service.class, events);
    }

    @Test
    void everyIntegrationUsesTheNamespaceAndStrandedMessagesAreLogged(CapturedOutput log) {
        service("zab.namespace=carts").run(context -> {
            ZabTemplate template = context.getBean(ZabTemplate.class);
            template.send("orders", "a");
            template.inNamespace("mail").send("orders", "b");
            template.inNamespace("").send("orders", "stranded");
            context.getBean(LockRegistry.class).obtain("lock").lock();
            context.getBean(LockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), "shed", Duration.ofHours(1), Duration.ZERO));

            assertThat(List.of(events.next(), events.next(), events.next()))
                    .containsOnly("cleanup", "own a", "foreign b");
            Zab zab = context.getBean(Zab.class);
            Overview all = zab.inNamespace("").overview();
            assertThat(all.jobs()).map(JobStatus::name).containsExactly("carts:cleanup");
            assertThat(all.locks()).map(Overview.Lock::name).containsExactly("carts:lock");
            assertThat(zab.inNamespace("")
                            .config()
                            .get("carts:shedlock/locks/shed")
                            .get())
                    .isPresent();
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            try (RecipeMetrics metrics = new RecipeMetrics(zab.node(), zab.coordination(), List.of("lock"))) {
                metrics.bindTo(meters);
                assertThat(meters.get("zab.locks.held")
                                .tag("name", "lock")
                                .gauge()
                                .value())
                        .isEqualTo(1);
            }
            await("the warning", () -> log.getAll().contains("uses \"orders\" in the namespace \"carts\""));
        });
    }

    @Test
    void jobContinuesUnderANewSpringApplicationNameAndAfterItsRollback() {
        service("spring.application.name=blue").run(_ -> events.next());
        for (String name : List.of("green", "blue")) {
            service("spring.application.name=" + name).run(context -> {
                context.getBean(Zab.class).jobControl("cleanup").trigger().get();
                assertThat(events.next()).isEqualTo("cleanup");
            });
        }
    }

    @Test
    void renamedApplicationGetsItsJobOnlyWithItsFormerName(CapturedOutput log) {
        service("zab.application=carts").run(_ -> assertThat(events.next()).isEqualTo("cleanup"));
        service("spring.application.name=baskets")
                .run(_ -> await(
                        "the error",
                        () -> log.getAll().contains("application \"carts\", and application \"baskets\"")));
        service("spring.application.name=baskets", "zab.former-application=carts")
                .run(context -> {
                    context.getBean(Zab.class).jobControl("cleanup").trigger().get();
                    assertThat(events.next()).isEqualTo("cleanup");
                });
    }

    @Test
    void conflictOverAJobMakesOnlyTheSecondApplicationUnready() {
        service("zab.application=carts").run(context -> {
            events.next();
            assertThat(health(context).getStatus()).isEqualTo(Status.UP);
        });
        service("spring.application.name=baskets").run(context -> {
            assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(health(context).toString()).contains("cleanup", "carts", "baskets");
            context.getBean(Zab.class).jobControl("cleanup").remove().get();
            assertThat(health(context).getStatus()).isEqualTo(Status.UP);
        });
    }

    @Test
    void conflictOfNamespacesRefusesShedLockAndReadiness() {
        String peers = Contexts.peers(1);
        String[] common = {"spring.application.name=carts", "zab.startup-timeout=1m"};
        LockConfiguration shed = new LockConfiguration(Instant.now(), "shed", Duration.ofHours(1), Duration.ZERO);
        Contexts.node(1, peers, directory.resolve("old"))
                .withPropertyValues(common)
                .run(old -> {
                    await(
                            "mount version 3",
                            () -> old.getBean(Coordination.class).mount().activeVersion() >= 3);
                    assertThat(old.getBean(LockProvider.class).lock(shed)).isPresent();
                    Contexts.node(2, peers, directory.resolve("new"))
                            .withPropertyValues(common)
                            .withPropertyValues("zab.observer=true", "zab.namespace=shop")
                            .run(next -> {
                                Health beforeAnyRequest = health(next);
                                assertThatThrownBy(() ->
                                                next.getBean(LockProvider.class).lock(shed))
                                        .isInstanceOf(LockException.class)
                                        .hasMessageContainingAll("carts", "shop");
                                assertThat(beforeAnyRequest.getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
                                assertThat(health(old).getStatus()).isEqualTo(Status.UP);
                            });
                });
    }

    @Test
    void consoleNamesTheApplicationOfEachHoldAndJob() {
        service("spring.application.name=carts", "zab.namespace=shop").run(context -> {
            events.next();
            Coordination zab = context.getBean(Coordination.class);
            zab.lock("billing").acquireBlocking();
            for (String list : List.of("holds", "jobs")) {
                assertThat(new Listings(zab, false)
                                .page(list, new Listings.Query("", "shop:", "", 1, 0), Runnable::run)
                                .get()
                                .toString())
                        .contains("application=carts");
            }
        });
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("zabHealthIndicator", HealthIndicator.class).health();
    }
}
