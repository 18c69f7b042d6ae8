package io.zab.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.embedded.internal.ManagedNode;
import io.zab.micrometer.ZkMetrics;
import io.zab.zookeeper.ZkServer;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Serves ZooKeeper's client protocol. Activating the mount is permanent, so the jar alone does not enable it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "io.zab.zookeeper.ZkServer")
@Conditional({Mode.Node.class, ZookeeperConfiguration.Enabled.class})
final class ZookeeperConfiguration {
    /** Accepts the same spellings as the bound properties, unlike {@code @ConditionalOnProperty}. */
    static final class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Boolean.TRUE.equals(Binder.get(context.getEnvironment())
                    .bind("zab.zookeeper.enabled", Boolean.class)
                    .orElse(false));
        }
    }

    @Bean
    ZookeeperMount zabZookeeperMount(
            ZabProperties properties, ConfigurableEnvironment environment, ObjectProvider<SslBundles> bundles) {
        return TrainingRun.isActive(environment)
                ? new ZookeeperMount()
                : new ZookeeperMount(properties, bundles.getIfAvailable());
    }

    /** Depends on the node, so that a bean which injects the server finds its ports open. */
    @Bean
    ZkServer zabZkServer(ZookeeperMount mount, ManagedNode running) {
        return mount.server();
    }

    /**
     * Starts the node before the application's beans, which also closes it after them. A ZooKeeper client has only a
     * connect string, so Spring cannot see that it depends on the node.
     */
    @Bean
    BeanFactoryInitializer<ListableBeanFactory> zabZookeeperStarter() {
        return beans -> beans.getBean(ManagedNode.class);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        ZkMetrics zabZookeeperMetrics(ZabNode node, ZookeeperMount mount) {
            return new ZkMetrics(node, mount.server());
        }
    }
}
