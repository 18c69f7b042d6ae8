package io.zab.spring;

import io.zab.embedded.TestServer;
import io.zab.embedded.internal.ClientProperties;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.spring.internal.test.IsolatedNode;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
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
 * Gives the run that trains an archive or AOT cache a standalone node in memory. That run often lacks production's keys and hosts,
 * and Spring halts the JVM without closing a bean, so a real node would fail or leave its files in the image.
 */
final class TrainingRun implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String NAME = "zabTrainingRun";

    /** Leaves out {@code AutoCreateSharedArchive}, which is meant for the runs of production. */
    private static final Pattern RECORDING_OPTION =
            Pattern.compile("-XX:((ArchiveClassesAtExit|DumpLoadedClassList|AOTCacheOutput)=.+|AOTMode=record)");

    /** Reads the flag where Spring does. In the environment it has no effect, and the application would go on to serve. */
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        String exit = SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME);
        if (DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(exit) && isRecording()) {
            isolate(context.getEnvironment());
        }
    }

    /** A one-shot job may also exit on refresh, and its writes must reach the cluster. */
    private static boolean isRecording() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(RECORDING_OPTION.asMatchPredicate());
    }

    static void isolate(ConfigurableEnvironment environment) {
        Map<String, Object> properties = new HashMap<>(IsolatedNode.STANDALONE);
        if (Binder.get(environment).bind("zab.zookeeper.enabled", String.class).isBound()) {
            properties.putAll(IsolatedNode.FREE_CLIENT_PORT);
        }
        environment.getPropertySources().addFirst(new MapPropertySource(NAME, properties));
        LoggerFactory.getLogger(ZabAutoConfiguration.class)
                .info("This is a training run with spring.context.exit, so zab runs alone and in memory");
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
