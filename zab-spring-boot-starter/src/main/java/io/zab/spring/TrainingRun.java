package io.zab.spring;

import io.zab.embedded.TestServer;
import io.zab.embedded.internal.ClientProperties;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.spring.internal.test.IsolatedNode;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Gives the run that trains an AOT cache a standalone node in memory. That run often lacks production's keys and hosts,
 * and Spring halts the JVM without closing a bean, so a real node would fail or leave its files in the image.
 */
final class TrainingRun implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String NAME = "zabTrainingRun";

    /** Reads the flag where Spring does. In the environment it has no effect, and the application would go on to serve. */
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        String exit = SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME);
        if (DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(exit)) {
            isolate(context.getEnvironment());
        }
    }

    static void isolate(ConfigurableEnvironment environment) {
        Map<String, Object> properties = new HashMap<>(IsolatedNode.STANDALONE);
        if (Binder.get(environment).bind("zab.zookeeper.enabled", String.class).isBound()) {
            properties.putAll(IsolatedNode.FREE_CLIENT_PORT);
        }
        environment.getPropertySources().addFirst(new MapPropertySource(NAME, properties));
        LoggerFactory.getLogger(ZabAutoConfiguration.class)
                .info("spring.context.exit is set, so zab runs alone and in memory");
    }

    static boolean isActive(ConfigurableEnvironment environment) {
        return environment.getPropertySources().contains(NAME);
    }

    /** Starts a client with a server of its own, because an AOT build of a client has no beans for a node. */
    static ManagedClient startClient(ConfigurableListableBeanFactory beans) {
        TestServer server = TestServer.start();
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            registry.registerDisposableBean(NAME, server::close);
        }
        Map<String, String> settings = new HashMap<>();
        server.clientProperties("").forEach((name, value) -> settings.put(name.toString(), value.toString()));
        return new ClientProperties(new Values(Launcher.SPRING).read(settings)).start();
    }
}
