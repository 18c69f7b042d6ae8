package io.zab.spring;

import io.zab.ClusterAdmin;
import io.zab.DataDirectoryException;
import io.zab.Mount;
import io.zab.Replicated;
import io.zab.StateMachine;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Zab;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.ClientProperties;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.NodeSettings;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.recipes.Coordination;
import io.zab.spring.internal.method.MethodLifecycle;
import io.zab.spring.internal.test.TestHint;
import io.zab.spring.internal.transaction.RollbackOnInterrupt;
import io.zab.transport.Transport;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Starts a node from the {@code zab.*} properties, and provides the {@link Zab}, {@link ZabNode},
 * {@link Coordination}, {@link ClusterAdmin}, {@link ZabTemplate} and {@link JsonCodecs} beans.
 *
 * <p>With {@code zab.servers} it starts a client instead, and there is no {@code ZabNode} or {@code ClusterAdmin} bean.
 *
 * <p>The node gets every {@link Replicated} and {@link Mount} bean, and the {@link StateMachine} bean if there is one. A
 * {@link Transport} bean replaces the TCP transport. Set {@code zab.enabled=false} to start no node. With
 * {@code zab.zookeeper.enabled=true}, the node also serves ZooKeeper clients, and there is a {@code ZkServer} bean.
 *
 * <p>A Spring Boot node ignores a variable {@code ZAB_SERVERS} with a warning, unless it lists {@code host:port}
 * entries and an access token is set. Beside {@code zab.standalone}, either of the two fails the start.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "zab.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ZabProperties.class)
@Import({
    ActuatorConfiguration.class,
    DatabaseCloseGuard.class,
    EndpointConfiguration.class,
    TemplateConfiguration.class,
    ZookeeperConfiguration.class
})
public final class ZabAutoConfiguration {
    ZabAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE) // A post-processor's own properties may be bound first.
    static ConfigurationPropertiesBindHandlerAdvisor zabServiceLinks(ConfigurableEnvironment environment) {
        return parent -> new ServiceLinks(parent, environment);
    }

    @Bean
    @Conditional(Mode.Node.class)
    NodeEventPublisher zabEventPublisher(ApplicationEventPublisher publisher) {
        return new NodeEventPublisher(publisher);
    }

    /**
     * The node's life is that of this bean, not a lifecycle phase. Spring creates a bean before its dependents and
     * destroys it after them, so they can use the node in their constructors and destroy methods. Spring destroys beans
     * only after the web server has finished its requests.
     */
    @Bean
    @Lazy(false) // The other nodes need this one for their quorum, even if this application has not used it yet.
    @Conditional(Mode.Node.class)
    ManagedNode zabManagedNode(
            ZabProperties properties,
            ConfigurableEnvironment environment,
            NodeEventPublisher events,
            ObjectProvider<Mount<?, ?, ?>> mounts,
            ObjectProvider<Replicated<?>> records,
            ObjectProvider<OptionalMount> optionalMount,
            ObjectProvider<StateMachine> stateMachine,
            ObjectProvider<Transport> transport,
            ObjectProvider<SslBundles> bundles)
            throws InterruptedException {
        if (Mode.isClient(environment)) {
            throw new PropertyException(Key.SERVERS + " was not set when Spring chose the beans of a node."
                    + " Set it before the context starts, and for AOT mode also during the build");
        }
        NodeSettings settings = TestHint.onFailure(
                environment,
                () -> NodeOptions.settings(
                        NodeOptions.values(properties, environment),
                        transport.getIfAvailable(),
                        bundles.getIfAvailable(),
                        TrainingRun.isActive(environment)));
        OptionalMount zookeeper = optionalMount.getIfAvailable();
        if (properties.zookeeper() != null) {
            properties.zookeeper().requireHonoured(zookeeper != null);
        }
        ZabNodeBuilder builder = settings.builder().listener(events);
        Stream.concat(mounts.orderedStream(), records.orderedStream().map(Replicated::mount))
                .distinct()
                .forEach(builder::mount);
        stateMachine.ifAvailable(builder::stateMachine);
        if (zookeeper == null) {
            return TestHint.onFailure(environment, () -> start(settings));
        }
        zookeeper.addTo(builder);
        ManagedNode managed = TestHint.onFailure(environment, () -> start(settings));
        try {
            zookeeper.afterStart();
            return managed;
        } catch (InterruptedException | RuntimeException e) {
            managed.close();
            throw e;
        }
    }

    @Bean
    @Lazy(false)
    @Conditional(Mode.Client.class)
    ManagedClient zabManagedClient(
            ZabProperties properties,
            ConfigurableEnvironment environment,
            ConfigurableListableBeanFactory beans,
            ObjectProvider<SslBundles> bundles) {
        if (TrainingRun.isActive(environment)) {
            return TrainingRun.startClient(beans);
        }
        Values values = NodeOptions.values(properties, environment);
        for (Class<?> type : List.of(Replicated.class, Mount.class, StateMachine.class, Transport.class)) {
            for (String name : beans.getBeanNamesForType(type)) {
                values.report("The " + type.getSimpleName() + " bean \"" + name + "\" needs a node, but " + Key.SERVERS
                        + " starts a client. Remove the bean, or let the voters run your application too");
            }
        }
        return TestHint.onFailure(
                environment,
                () -> new ClientProperties(values, name -> BundleContext.ofClient(name, bundles.getIfAvailable()))
                        .start());
    }

    /** Passes every failure that concerns a property to {@link PropertyFailureAnalyzer}. */
    private static ManagedNode start(NodeSettings settings) {
        try {
            return settings.start(_ -> {});
        } catch (ZabException e) {
            String message = String.valueOf(e.getMessage());
            throw e instanceof DataDirectoryException || message.contains(NodeOptions.ZOOKEEPER_REMEDY)
                    ? new PropertyException(message, e)
                    : e;
        }
    }

    @Bean(destroyMethod = "")
    @DependsOn(TemplateConfiguration.BUFFER)
    @Conditional(Mode.Node.class)
    ZabNode zabNode(ManagedNode managed) {
        return managed.node();
    }

    @Bean
    @DependsOn(TemplateConfiguration.BUFFER)
    Coordination zabCoordination(Backend backend) {
        return backend.coordination();
    }

    @Bean
    @ConditionalOnMissingBean
    @Conditional(Mode.Node.class)
    ClusterAdmin zabClusterAdmin(ManagedNode managed) {
        return managed.node().admin();
    }

    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    @Fallback // A bean that asks for Recipes gets the Coordination.
    @DependsOn(TemplateConfiguration.BUFFER)
    Zab zabEmbedded(Backend backend) {
        return Zab.wrap(backend);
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
        @ConditionalOnMissingBean(LockRegistry.class) // Whatever its type of lock.
        LockRegistry<Lock> zabLockRegistry(Coordination coordination) {
            return new ZabLockRegistry(coordination);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(TransactionExecutionListener.class)
    static class Transactions {
        @Bean
        static RollbackOnInterrupt zabRollbackOnInterrupt(ConfigurableEnvironment environment) {
            return new RollbackOnInterrupt(Binder.get(environment)
                    .bind(Key.TASKS_ROLLBACK_AFTER_INTERRUPT.toString(), Boolean.class)
                    .orElseGet(() -> false));
        }
    }
}
