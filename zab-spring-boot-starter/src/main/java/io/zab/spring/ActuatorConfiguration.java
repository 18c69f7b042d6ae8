package io.zab.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.backup.ScheduledBackups;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.micrometer.BackupMetrics;
import io.zab.micrometer.ConsumerMetrics;
import io.zab.micrometer.RecipeMetrics;
import io.zab.micrometer.TlsMetrics;
import io.zab.micrometer.ZabMetrics;
import io.zab.recipes.Coordination;
import io.zab.spring.internal.method.MethodMetrics;
import io.zab.transport.netty.NettyTransport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Adds the health indicators and metrics of a running node or client. */
@Configuration(proxyBeanMethods = false)
@Import(HealthConfiguration.class)
final class ActuatorConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    @Conditional(Mode.Client.class)
    static class ClientMetrics {
        @Bean
        @ConditionalOnMissingBean
        RecipeMetrics zabRecipeMetrics(ManagedClient client, ZabProperties properties) {
            return PropertyException.naming(
                    "zab.metrics.recipe-names",
                    () -> new RecipeMetrics(
                            client.coordination(), properties.metrics().recipeNames(), client.cluster()));
        }

        @Bean
        MethodMetrics zabListenerMetrics(ManagedClient client, List<RecipeMetrics> recipes) {
            return new MethodMetrics(consumers -> new ConsumerMetrics(consumers, client.cluster()), recipes);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    @Conditional(Mode.Node.class)
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        ZabMetrics zabMetrics(ZabNode node) {
            return new ZabMetrics(node);
        }

        @Bean
        @ConditionalOnMissingBean
        RecipeMetrics zabRecipeMetrics(ZabNode node, Coordination coordination, ZabProperties properties) {
            return PropertyException.naming(
                    "zab.metrics.recipe-names",
                    () -> new RecipeMetrics(
                            node, coordination, properties.metrics().recipeNames()));
        }

        @Bean
        @ConditionalOnMissingBean
        @Nullable
        BackupMetrics zabScheduledBackupMetrics(ManagedNode managed) {
            ScheduledBackups backups = managed.backups();
            return backups == null
                    ? null
                    : new BackupMetrics(managed.node(), backups::age, backups::overdue, backups.lagIfContinuous());
        }

        @Bean
        MethodMetrics zabListenerMetrics(ZabNode node, List<RecipeMetrics> recipes) {
            return new MethodMetrics(consumers -> new ConsumerMetrics(node, consumers), recipes);
        }

        @Bean
        @ConditionalOnMissingBean
        @Nullable
        TlsMetrics zabTlsMetrics(ManagedNode managed) {
            return managed.transport() instanceof NettyTransport netty ? new TlsMetrics(managed.node(), netty) : null;
        }
    }
}
