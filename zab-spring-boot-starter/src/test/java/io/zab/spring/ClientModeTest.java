package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.ClusterAdmin;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.ZabNode;
import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

@Tag("integration")
@Timeout(180)
class ClientModeTest {
    static class Service {
        final BlockingQueue<String> orders = new LinkedBlockingQueue<>();
        final CountDownLatch reports = new CountDownLatch(1);

        @ZabListener("orders")
        void ship(String order) {
            orders.add(order);
        }

        @ZabScheduled(cron = "* * * * * *", zone = "UTC")
        void report() {
            reports.countDown();
        }
    }

    private static ApplicationContextRunner clientOf(TestServer server) {
        return Contexts.client(server, "billing").withPropertyValues("spring.application.name=billing");
    }

    static class IdleService {
        @ZabListener("orders")
        void ship(String order) {}

        @ZabScheduled(name = "report", cron = "0 0 0 1 1 *")
        void report() {}
    }

    @Test
    void idleMethodsStopWithoutAServerLongBeforeTheirSessionOrTimeoutEnds() {
        try (TestServer server = TestServer.start()) {
            clientOf(server)
                    .withPropertyValues("zab.recipes.lease=10m", "spring.lifecycle.timeout-per-shutdown-phase=10m")
                    .withBean(JsonMapper.class, () -> new JsonMapper())
                    .withBean(IdleService.class)
                    .run(context -> {
                        Zab zab = context.getBean(Zab.class);
                        assertThat(zab.jobControl("report").status().get()).isPresent();
                        server.closePort();

                        assertTimeoutPreemptively(Contexts.DEADLINE, context::close);
                    });
        }
    }

    @Test
    void annotationsTemplateLocksHealthAndMetersWorkWithoutANode() {
        try (TestServer server = TestServer.start()) {
            clientOf(server)
                    .withPropertyValues("zab.startup-timeout=0s")
                    .withBean(JsonMapper.class, () -> new JsonMapper())
                    .withBean(Service.class)
                    .run(context -> {
                        assertThat(context).doesNotHaveBean(ZabNode.class).doesNotHaveBean(ClusterAdmin.class);
                        Service service = context.getBean(Service.class);
                        ZabTemplate template = context.getBean(ZabTemplate.class);
                        new TransactionTemplate(new PseudoTransactionManager())
                                .executeWithoutResult(_ -> template.send("orders", "committed"));
                        assertThat(service.orders.take()).isEqualTo("committed");
                        template.send("orders", "direct");
                        assertThat(service.orders.take()).isEqualTo("direct");
                        service.reports.await();

                        LockProvider shedLock = context.getBean(LockProvider.class);
                        var nightly =
                                new LockConfiguration(Instant.now(), "nightly", Duration.ofHours(1), Duration.ZERO);
                        assertThat(shedLock.lock(nightly)).isPresent();
                        assertThat(shedLock.lock(nightly)).isEmpty();

                        Lock lock = context.getBean(LockRegistry.class).obtain("ledger");
                        assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
                        MeterRegistry registry = new SimpleMeterRegistry();
                        context.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(registry));
                        Gauge held = registry.get("zab.locks.held")
                                .tag("zab.node", "client")
                                .gauge();
                        Contexts.await("the gauge shows the hold", () -> held.value() == 1);
                        assertThat(registry.find("zab.consumer.active").gauge()).isNotNull();
                        Gauge connected = registry.get("zab.link.connected").gauge();
                        Contexts.await("the gauge shows the link", () -> connected.value() == 1);
                        assertThat(registry.get("zab.link.standby").gauge().value())
                                .isZero();
                        assertThat(registry.get("zab.link.connects")
                                        .functionCounter()
                                        .count())
                                .isPositive();
                        lock.unlock();

                        HealthIndicator readiness = context.getBean("zabHealthIndicator", HealthIndicator.class);
                        assertThat(readiness.health().getStatus().getCode()).isEqualTo("UP");
                    });
        }
    }

    @Test
    void mountBeanFailsTheStartOfAClient() {
        try (TestServer server = TestServer.start()) {
            clientOf(server)
                    .withBean("ledger", Mount.class, () -> Coordination.create().mount())
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("\"ledger\" needs a node"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zab.peers      | ${ZAB_SERVERS}   | 1=a:7400       | own | false
            zab.peers      | 1=${ZAB_SERVERS} | a:7400         | ''  | false
            zab.peers      | 1=a:7400         | https://a:8081 | own | false
            zab.peers      | 1=a:7400         | a,b            | ''  | false
            zab.standalone | true             | 1=a:7400       | ''  | false
            zab.peers      | 1=a:7400         | a:7500         | own | true
            zab.standalone | true             | a:7500         | ''  | true
            zab.standalone | true             | a              | own | true
            zab.standalone | false            | a              | ''  | true
            """)
    void applicationsOwnVariablesBesideANodeSelectNoClient(
            String key, String value, String servers, String token, boolean client) {
        MockEnvironment environment = new MockEnvironment().withProperty(key, value);
        environment
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource(
                        "systemEnvironment", Map.of("ZAB_SERVERS", servers, "ZAB_TOKEN", token)));

        assertThat(Mode.isClient(environment)).isEqualTo(client);
    }

    @Test
    void serversThatAreSetAfterTheBeansWereChosenStartNoStandaloneNode(@TempDir Path directory) {
        Contexts.unconfigured()
                .withPropertyValues("zab.standalone=true", "zab.data-dir=" + directory)
                .withInitializer(context -> context.addBeanFactoryPostProcessor(
                        _ -> TestPropertyValues.of("zab.servers=127.0.0.1:7500").applyTo(context)))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("AOT"));
    }

    @Test
    void textOfThePropertiesOmitsTheToken() {
        Binder binder = Binder.get(new MockEnvironment().withProperty("zab.token", "secret"));

        assertThat(binder.bindOrCreate("zab", ZabProperties.class).toString()).doesNotContain("secret");
    }

    @Test
    void testServerConnectsTwoServices() throws Exception {
        try (TestServer server = TestServer.start();
                Zab billing = Zab.start(server.clientProperties("billing", "mail"));
                Zab mail = Zab.start(server.clientProperties("mail"))) {
            Coordination outbox = billing.inNamespace("mail");
            outbox.queue("out", Codec.strings()).offer("invoice 7").get();

            WorkQueue<String> out = mail.queue("out", Codec.strings());
            assertThat(out.stats().get().ready()).isEqualTo(1);
        }
    }
}
