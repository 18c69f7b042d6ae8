package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static io.zab.spring.Contexts.singleNode;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;

@Tag("integration")
class ActuatorTest {
    @TempDir
    Path directory;

    @Test
    void nodeWithoutAQuorumIsOutOfServiceButLive() {
        Contexts.node(1, Contexts.peers(3), directory).run(context -> {
            assertThat(health(context, "zab").getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(health(context, "zab").getDetails())
                    .containsEntry("id", 1)
                    .containsEntry("safeToRestart", false)
                    .containsKey("reason")
                    .doesNotContainKey("leader");
            assertThat(health(context, "zabLiveness").getStatus()).isEqualTo(Status.UP);
        });
    }

    @Test
    void readyNodeIsUpUntilAFatalError() {
        singleNode(directory).withUserConfiguration(TotalConfiguration.class).run(context -> {
            await("the node is up", () -> health(context, "zab").getStatus().equals(Status.UP));

            EventsTest.failNode(context);

            await("the node is down", () -> health(context, "zab").getStatus().equals(Status.DOWN));
            assertThat(health(context, "zabLiveness").getStatus()).isEqualTo(Status.DOWN);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"management.health.zab.enabled", "management.health.defaults.enabled"})
    void healthIndicatorsCanBeDisabled(String property) {
        singleNode(directory)
                .withPropertyValues(property + "=false")
                .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
    }

    @Test
    void metersCoverTheNodeTheTransportAndNamedRecipesUntilTheContextCloses() {
        MeterRegistry registry = new SimpleMeterRegistry();
        singleNode(directory)
                .withPropertyValues("zab.metrics.recipe-names=billing")
                .run(context -> {
                    context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(registry));

                    assertThat(registry.getMeters())
                            .map(Meter::getId)
                            .anyMatch(id -> id.getName().equals("zab.epoch"))
                            .anyMatch(id -> id.getName().equals("zab.tls.plaintext.links"))
                            .anyMatch(id -> "billing".equals(id.getTag("name")));
                });

        assertThat(registry.getMeters()).isEmpty();
    }

    static Health health(ApplicationContext context, String name) {
        return context.getBean(name + "HealthIndicator", HealthIndicator.class).health();
    }
}
