package io.zab.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.micrometer.RecipeMetrics;
import io.zab.micrometer.TlsMetrics;
import io.zab.micrometer.ZabMetrics;
import io.zab.recipes.Coordination;
import io.zab.transport.netty.NettyTransport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds health indicators and metrics. Spring Boot 4 moved the health types, so each version has its own beans. */
@Configuration(proxyBeanMethods = false)
final class ActuatorConfiguration {
    /** Actuator's own annotation for this condition moved too. */
    private static final String HEALTH_ENABLED =
            "${management.health.zab.enabled:${management.health.defaults.enabled:true}}";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(HEALTH_ENABLED)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "zabHealthIndicator")
        HealthIndicator zabHealthIndicator(ZabNode node) {
            return () -> convert(HealthReport.readiness(node));
        }

        @Bean
        @ConditionalOnMissingBean(name = "zabLivenessHealthIndicator")
        HealthIndicator zabLivenessHealthIndicator(ZabNode node) {
            return () -> convert(HealthReport.liveness(node));
        }

        private static Health convert(HealthReport report) {
            return Health.status(report.status()).withDetails(report.details()).build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnExpression(HEALTH_ENABLED)
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "zabHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator zabHealthIndicator(ZabNode node) {
            return () -> convert(HealthReport.readiness(node));
        }

        @Bean
        @ConditionalOnMissingBean(name = "zabLivenessHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator zabLivenessHealthIndicator(ZabNode node) {
            return () -> convert(HealthReport.liveness(node));
        }

        private static org.springframework.boot.health.contributor.Health convert(HealthReport report) {
            return org.springframework.boot.health.contributor.Health.status(report.status())
                    .withDetails(report.details())
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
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
        TlsMetrics zabTlsMetrics(ManagedNode managed) {
            return managed.transport() instanceof NettyTransport netty ? new TlsMetrics(managed.node(), netty) : null;
        }
    }
}
