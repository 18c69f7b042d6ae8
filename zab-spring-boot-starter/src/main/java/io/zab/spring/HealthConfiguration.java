package io.zab.spring;

import io.zab.embedded.internal.Backend;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the health indicators. Spring Boot 4 moved the health types, so each version has its own beans. */
@Configuration(proxyBeanMethods = false)
final class HealthConfiguration {
    /** Actuator's own annotation for this condition moved too. */
    private static final String HEALTH_ENABLED =
            "${management.health.zab.enabled:${management.health.defaults.enabled:true}}";

    private static Supplier<HealthReport> reporter(
            ObjectProvider<Backend> provider, Function<Backend, HealthReport> check) {
        Backend backend = provider.getIfAvailable();
        return backend == null ? HealthReport::disabled : () -> check.apply(backend);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(HEALTH_ENABLED)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "zabHealthIndicator")
        HealthIndicator zabHealthIndicator(ObjectProvider<Backend> backend) {
            Supplier<HealthReport> report = reporter(backend, HealthReport::readiness);
            return () -> convert(report.get());
        }

        @Bean
        @ConditionalOnMissingBean(name = "zabLivenessHealthIndicator")
        HealthIndicator zabLivenessHealthIndicator(ObjectProvider<Backend> backend) {
            Supplier<HealthReport> report = reporter(backend, HealthReport::liveness);
            return () -> convert(report.get());
        }

        @Bean
        @ConditionalOnMissingBean(name = "zabStartupHealthIndicator")
        HealthIndicator zabStartupHealthIndicator(ObjectProvider<Backend> backend) {
            Supplier<HealthReport> report = reporter(backend, HealthReport::startup);
            return () -> convert(report.get());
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
        org.springframework.boot.health.contributor.HealthIndicator zabHealthIndicator(
                ObjectProvider<Backend> backend) {
            Supplier<HealthReport> report = reporter(backend, HealthReport::readiness);
            return () -> convert(report.get());
        }

        @Bean
        @ConditionalOnMissingBean(name = "zabLivenessHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator zabLivenessHealthIndicator(
                ObjectProvider<Backend> backend) {
            Supplier<HealthReport> report = reporter(backend, HealthReport::liveness);
            return () -> convert(report.get());
        }

        @Bean
        @ConditionalOnMissingBean(name = "zabStartupHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator zabStartupHealthIndicator(
                ObjectProvider<Backend> backend) {
            Supplier<HealthReport> report = reporter(backend, HealthReport::startup);
            return () -> convert(report.get());
        }

        private static org.springframework.boot.health.contributor.Health convert(HealthReport report) {
            return org.springframework.boot.health.contributor.Health.status(report.status())
                    .withDetails(report.details())
                    .build();
        }
    }
}
