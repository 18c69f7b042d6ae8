package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.zookeeper.ZkServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

@Tag("integration")
class TrainingRunTest {
    @TempDir
    Path directory;

    @ImportAutoConfiguration(ZabAutoConfiguration.class)
    static class Service {
        @Bean
        Long firstInvoice(Zab zab) throws Exception {
            long number = zab.counter("invoices").addAndGet(1).get();
            System.out.println("Invoice " + number);
            return number;
        }

        static void main(String[] arguments) {
            SpringApplication.run(Service.class, arguments).close();
            System.out.println("The service has served");
        }
    }

    private static ApplicationContextRunner training(String properties) {
        return Contexts.unconfigured()
                .withPropertyValues(properties.split(" ", -1))
                .withPropertyValues("zab.propose-timeout=1m", "zab.recipes.lease=1m")
                .withInitializer(context -> TrainingRun.isolate(context.getEnvironment()));
    }

    /** Runs the service until its context is refreshed, and returns its output. */
    private String exitOnRefresh(Path logs, String option) throws Exception {
        Path log = logs.resolve("log");
        Process service = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        option,
                        "-Dspring.context.exit=onRefresh",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Service.class.getName(),
                        "--zab.standalone=true",
                        "--zab.backup.dir=backups"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(service.waitFor(Contexts.DEADLINE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            service.destroyForcibly();
        }

        assertThat(service.exitValue()).as(Files.readString(log)).isZero();
        return Files.readString(log);
    }

    @Test
    void trainingRunUsesZabAndLeavesNoFiles(@TempDir Path logs) throws Exception {
        // The other options need a class path of jars.
        assertThat(exitOnRefresh(logs, "-XX:DumpLoadedClassList=" + logs.resolve("classes")))
                .contains("Invoice 1")
                .doesNotContain("has served");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void jobThatExitsOnRefreshKeepsItsWrite(@TempDir Path logs) throws Exception {
        assertThat(exitOnRefresh(logs, "-Xshare:auto")).contains("Invoice 1");
        assertThat(exitOnRefresh(logs, "-Xshare:auto")).contains("Invoice 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zab.peers=1=a.invalid:7400,2=b.invalid:7400 zab.tls.shared-key=absent zab.data-dir=${DATA}"
                        + " zab.join-only=true zab.backup.dir=${BACKUPS} zab.backup.keep=3 zab.startup-timeout=1m"
                        + " zab.http.address=8081 zab.http.tokens=absent zab.disk-reserve=1GB zab.hold-upgrades=true",
                "zab.observer=${OBSERVER} zab.peers=${PEERS} zab.tls.bundle=absent",
                "zab.servers=a.invalid:7500 zab.token-file=absent zab.tls.ca=absent zab.startup-timeout=1m"
            })
    void settingsOfProductionNeedNoKeyOrHost(String properties) {
        training(properties)
                .run(context -> assertThat(context.getBean(Zab.class)
                                .counter("c")
                                .addAndGet(1)
                                .get())
                        .isEqualTo(1));
    }

    record Instance(@Value("${zab.id}") int id) {}

    @ParameterizedTest
    @ValueSource(strings = {"zab.id=3", "zab.id=${POD_INDEX}"})
    void applicationCanInjectTheId(String property) {
        training(property).withBean(Instance.class).run(context -> {
            int id = context.getBean(Zab.class).node().status().id().value();
            assertThat(context.getBean(Instance.class).id()).isEqualTo(id);
        });
    }

    @Test
    void zookeeperServerNeedsNoSecret() {
        training("zab.zookeeper.enabled=true zab.zookeeper.sasl-users.bob=${BOB} zab.zookeeper.tls.bundle=absent"
                        + " zab.zookeeper.import-file=absent zab.zookeeper.bind-port=${PORT}")
                .run(context -> assertThat(context.getBean(ZkServer.class)
                                .address()
                                .orElseThrow()
                                .getAddress()
                                .isLoopbackAddress())
                        .isTrue());
    }

    @Test
    void clientOfAnAotBuildGetsAServerOfItsOwn() throws Exception {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        try (ManagedClient client = TrainingRun.startClient(beans)) {
            assertThat(client.coordination().counter("c").addAndGet(1).get()).isEqualTo(1);
        } finally {
            beans.destroySingletons();
        }
    }

    @Test
    void disabledNodeStaysOff() {
        training("zab.enabled=false").run(context -> assertThat(context).doesNotHaveBean(Zab.class));
    }

    @Test
    void propertyThatSpringDoesNotReadLeavesTheNodeOnItsDisk() {
        Contexts.standalone(directory)
                .withPropertyValues("spring.context.exit=onRefresh")
                .withInitializer(new TrainingRun())
                .run(_ -> assertThat(directory.resolve("identity")).exists());
    }
}
