package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.embedded.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.AvailabilityProbesAutoConfiguration;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.application.AvailabilityHealthContributorAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Runs Actuator with the probe groups of the page on clients. */
@Tag("integration")
class ProbeGroupsTest {
    private static final String[] PROBES = {
        "management.endpoint.health.probes.enabled=true",
        "management.endpoint.health.group.liveness.include=livenessState,zabLiveness",
        "management.endpoint.health.group.readiness.include=readinessState,zabStartup"
    };

    @Test
    void probesAreUpIfZabIsDisabled() {
        withProbes(Contexts.unconfigured())
                .withPropertyValues("zab.enabled=false")
                .run(context -> {
                    assertThat(context).hasNotFailed().doesNotHaveBean(ZabNode.class);
                    assertThat(probe(context, "liveness")).isEqualTo(Status.UP);
                    assertThat(probe(context, "readiness")).isEqualTo(Status.UP);
                    assertThat(ActuatorTest.health(context, "zab").getStatus()).isEqualTo(Status.UNKNOWN);
                });
    }

    @Test
    void nodeWithoutAQuorumFailsOnlyTheReadinessProbe(@TempDir Path directory) {
        withProbes(Contexts.node(1, Contexts.peers(3), directory)).run(context -> {
            assertThat(probe(context, "liveness")).isEqualTo(Status.UP);
            assertThat(probe(context, "readiness")).isEqualTo(Status.OUT_OF_SERVICE);
        });
    }

    @Test
    void clientWithAWrongTokenFailsOnlyTheReadinessProbe() throws IOException {
        assertThat(Files.readAllLines(Path.of("../docs/operate/clients.md"))).containsSequence(PROBES);
        try (TestServer server = TestServer.start()) {
            withProbes(Contexts.unconfigured())
                    .withPropertyValues(
                            "zab.servers=" + server.clientProperties("billing").getProperty("zab.servers"),
                            "zab.tls.enabled=false",
                            "zab.token=0123456789abcdef")
                    .run(context -> {
                        Contexts.await(
                                "the token is refused",
                                () -> ActuatorTest.health(context, "zab")
                                        .toString()
                                        .contains("no such client token"));
                        assertThat(probe(context, "liveness")).isEqualTo(Status.UP);
                        assertThat(probe(context, "readiness")).isEqualTo(Status.OUT_OF_SERVICE);
                    });
        }
    }

    @Test
    void clientPassesItsProbesDuringAnOutageOfItsServers() {
        try (TestServer server = TestServer.start()) {
            Properties client = server.clientProperties("billing");
            withProbes(Contexts.unconfigured())
                    .withPropertyValues(client.stringPropertyNames().stream()
                            .map(key -> key + "=" + client.getProperty(key))
                            .toArray(String[]::new))
                    .withPropertyValues("zab.recipes.lease=2s")
                    .run(context -> {
                        server.closePort();
                        Contexts.await(
                                "the client notices the outage",
                                () -> !ActuatorTest.health(context, "zab")
                                        .getStatus()
                                        .equals(Status.UP));
                        assertThat(probe(context, "liveness")).isEqualTo(Status.UP);
                        assertThat(probe(context, "readiness")).isEqualTo(Status.UP);
                    });
        }
    }

    private static ApplicationContextRunner withProbes(ApplicationContextRunner runner) {
        Class<?>[] registered = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("io.zab."))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
        return runner.withConfiguration(AutoConfigurations.of(registered))
                .withConfiguration(AutoConfigurations.of(
                        ApplicationAvailabilityAutoConfiguration.class,
                        AvailabilityHealthContributorAutoConfiguration.class,
                        AvailabilityProbesAutoConfiguration.class,
                        HealthContributorRegistryAutoConfiguration.class,
                        HealthEndpointAutoConfiguration.class))
                .withPropertyValues(PROBES);
    }

    /** Returns the status of a group once the application has started. */
    private static Status probe(ApplicationContext context, String group) {
        AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        return context.getBean(HealthEndpoint.class).healthForPath(group).getStatus();
    }
}
