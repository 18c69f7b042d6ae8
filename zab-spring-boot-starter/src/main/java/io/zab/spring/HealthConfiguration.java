package io.zab.spring;

import io.zab.embedded.internal.Backend;
import java.util.function.Function;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the health indicators. Their condition is on the methods, because Spring loads all conditions of a class. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
final class HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("zab")
    @ConditionalOnMissingBean(name = "zabHealthIndicator")
    HealthIndicator zabHealthIndicator(ObjectProvider<Backend> backend) {
        return indicator(backend, HealthReport::readiness);
    }

    @Bean
    @ConditionalOnEnabledHealthIndicator("zab")
    @ConditionalOnMissingBean(name = "zabLivenessHealthIndicator")
    HealthIndicator zabLivenessHealthIndicator(ObjectProvider<Backend> backend) {
        return indicator(backend, HealthReport::liveness);
    }

    @Bean
    @ConditionalOnEnabledHealthIndicator("zab")
    @ConditionalOnMissingBean(name = "zabStartupHealthIndicator")
    HealthIndicator zabStartupHealthIndicator(ObjectProvider<Backend> backend) {
        return indicator(backend, HealthReport::startup);
    }

    private static HealthIndicator indicator(ObjectProvider<Backend> provider, Function<Backend, HealthReport> check) {
        Backend backend = provider.getIfAvailable();
        return () -> {
            HealthReport report = backend == null ? HealthReport.disabled() : check.apply(backend);
            return Health.status(report.status()).withDetails(report.details()).build();
        };
    }
}
