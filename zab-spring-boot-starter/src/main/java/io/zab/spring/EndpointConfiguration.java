package io.zab.spring;

import io.zab.ZabNode;
import io.zab.embedded.internal.TypedText;
import io.zab.recipes.Coordination;
import io.zab.spring.internal.actuate.BackupEndpoint;
import io.zab.spring.internal.actuate.ConsoleEndpoint;
import io.zab.spring.internal.actuate.MembersEndpoint;
import io.zab.spring.internal.actuate.ReplicasEndpoint;
import java.util.Arrays;
import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Adds the Actuator endpoints that the application exposes and grants access to. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@Conditional(Mode.Node.class)
final class EndpointConfiguration {
    @Bean
    @ConditionalOnAvailableEndpoint
    @Conditional(NoOwnZabEndpoint.class)
    MembersEndpoint zabMembersWebEndpoint(ZabNode node, Environment environment) {
        Access access = Binder.get(environment)
                .bind(MembersEndpoint.ACCESS, Access.class)
                .orElse(Access.READ_ONLY);
        return new MembersEndpoint(node, access == Access.UNRESTRICTED);
    }

    @Bean
    @ConditionalOnAvailableEndpoint
    BackupEndpoint zabBackupWebEndpoint(ZabNode node, Environment environment, ZabProperties properties) {
        String directory = Binder.get(environment)
                .bind(BackupEndpoint.DIRECTORY, String.class)
                .orElse(Objects.requireNonNullElse(properties.backup().dir(), ""));
        return new BackupEndpoint(
                node, directory.isBlank() ? null : TypedText.path(BackupEndpoint.DIRECTORY, directory));
    }

    @Bean
    @ConditionalOnAvailableEndpoint
    ConsoleEndpoint zabConsoleWebEndpoint(ZabNode node, Coordination zab, Environment environment) {
        return new ConsoleEndpoint(
                node, zab, Binder.get(environment).bindOrCreate(ConsoleEndpoint.PREFIX, ConsoleEndpoint.Options.class));
    }

    @Bean
    @ConditionalOnAvailableEndpoint
    ReplicasEndpoint zabReplicasWebEndpoint(ZabNode node, Environment environment) {
        Access access = Binder.get(environment)
                .bind(ReplicasEndpoint.ACCESS, Access.class)
                .orElse(Access.NONE);
        return new ReplicasEndpoint(node, access == Access.UNRESTRICTED);
    }

    /** Yields to an endpoint "zab" of the application, because two endpoints with one id fail the start. */
    static final class NoOwnZabEndpoint implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConfigurableListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
            return Arrays.stream(beans.getBeanNamesForType(Object.class, true, false))
                    .map(name -> beans.findAnnotationOnBean(name, Endpoint.class, false))
                    .noneMatch(endpoint -> endpoint != null && endpoint.id().equals("zab"));
        }
    }
}
