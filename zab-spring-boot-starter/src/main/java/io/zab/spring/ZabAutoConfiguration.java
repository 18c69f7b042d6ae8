package io.zab.spring;

import io.zab.ClusterAdmin;
import io.zab.Mount;
import io.zab.StateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.spring.internal.method.MethodLifecycle;
import io.zab.transport.Transport;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Starts a node from the {@code zab.*} properties, and provides the {@link Zab}, {@link ZabNode},
 * {@link Coordination}, {@link ClusterAdmin} and {@link JsonCodecs} beans.
 *
 * <p>The node gets every {@link Mount} bean of the context, and its {@link StateMachine} bean if there is one. A
 * {@link Transport} bean replaces the TCP transport. Set {@code zab.enabled=false} to start no node. With
 * {@code zab.zookeeper.enabled=true}, the node also serves ZooKeeper clients, and there is a {@code ZkServer} bean.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "zab.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ZabProperties.class)
@Import({ActuatorConfiguration.class, EndpointConfiguration.class, ZookeeperConfiguration.class})
public final class ZabAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(ZabAutoConfiguration.class);

    ZabAutoConfiguration() {}

    @Bean
    NodeEventPublisher zabEventPublisher(ApplicationEventPublisher publisher) {
        return new NodeEventPublisher(publisher);
    }

    @Bean
    @Lazy(false) // The other nodes need this one for their quorum, even if this application has not used it yet.
    ManagedNode zabManagedNode(
            ZabProperties properties,
            ConfigurableEnvironment environment,
            NodeEventPublisher events,
            ObjectProvider<Mount<?, ?, ?>> mounts,
            ObjectProvider<OptionalMount> optionalMount,
            ObjectProvider<StateMachine> stateMachine,
            ObjectProvider<Transport> transport,
            ObjectProvider<SslBundles> bundles)
            throws InterruptedException {
        List<String> ignored = IgnoredVariables.in(environment);
        if (!ignored.isEmpty()) {
            LOG.warn("Ignoring {}: zab has no such properties. Check the spelling", ignored);
        }
        Transport given = transport.getIfAvailable();
        NodeOptions.requireComplete(properties, given != null);
        OptionalMount zookeeper = optionalMount.getIfAvailable();
        NodeOptions.ifSet(properties.zookeeper(), set -> set.requireHonoured(zookeeper != null));
        ZabNodeBuilder builder = NodeOptions.builder(properties).listener(events);
        mounts.orderedStream().forEach(builder::mount);
        NodeOptions.ifSet(zookeeper, enabled -> builder.mount(enabled.mount()));
        stateMachine.ifAvailable(builder::stateMachine);
        Coordination coordination = Coordination.create(NodeOptions.recipes(properties.recipes()));
        ManagedNode managed = properties.standalone()
                ? ManagedNode.standalone(properties, builder, coordination)
                : ManagedNode.start(
                        properties,
                        builder,
                        coordination,
                        given != null ? given : Transports.create(properties, bundles.getIfAvailable()));
        if (zookeeper != null) {
            managed.finishStart(zookeeper);
        }
        return managed;
    }

    @Bean(destroyMethod = "")
    ZabNode zabNode(ManagedNode managed) {
        return managed.node();
    }

    @Bean
    Coordination zabCoordination(ManagedNode managed) {
        return managed.coordination();
    }

    @Bean
    @ConditionalOnMissingBean
    ClusterAdmin zabClusterAdmin(ManagedNode managed) {
        return managed.node().admin();
    }

    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    Zab zabEmbedded(ManagedNode managed) {
        return Zab.of(managed.node(), managed.coordination());
    }

    @Bean
    JsonCodecs zabJsonCodecs(BeanFactory beans) {
        return new JsonCodecs(beans);
    }

    @Bean
    MethodLifecycle zabMethodLifecycle(ConfigurableApplicationContext context) {
        return new MethodLifecycle(context, "zabCoordination");
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class SpringIntegration {
        @Bean
        @ConditionalOnMissingBean
        LockRegistry zabLockRegistry(Coordination coordination) {
            return new ZabLockRegistry(coordination);
        }
    }
}
