package io.zab.spring;

import io.zab.embedded.internal.Key;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Decides whether the application runs a node or a client. */
final class Mode {
    private Mode() {}

    static boolean isClient(Environment environment) {
        String servers = list(environment, Key.SERVERS);
        return !servers.isBlank() && !isOwnVariable(environment, servers);
    }

    /**
     * An application with a node may have its own {@code ZAB_SERVERS}, for example to fill {@code zab.peers}. The rule is
     * stricter for a standalone node: if a client was meant, every replica would hold every lock.
     */
    private static boolean isOwnVariable(Environment environment, String servers) {
        boolean hasToken = Stream.of(Key.TOKEN, Key.TOKEN_FILE)
                .anyMatch(key -> !Binder.get(environment)
                        .bind(key.toString(), String.class)
                        .orElse("")
                        .isBlank());
        boolean hasClientPorts = servers.matches("[^=@/]*:\\d[^=@/]*");
        boolean standalone = list(environment, Key.STANDALONE).matches("(?i)true|on|yes|1");
        return isVariable(environment)
                && (standalone
                        ? !hasToken && !hasClientPorts
                        : !list(environment, Key.PEERS).isBlank() && !(hasToken && hasClientPorts));
    }

    /** Only the environment and the system properties may have {@code zab.*} names that are not zab's. */
    private static boolean isVariable(Environment environment) {
        return environment instanceof ConfigurableEnvironment all
                && Variables.sources(all).anyMatch(source -> source.containsProperty(Key.SERVERS.toString()));
    }

    private static String list(Environment environment, Key key) {
        return String.join(
                ",",
                ServiceLinks.binderWithout(environment)
                        .bind(key.toString(), Bindable.listOf(String.class))
                        .orElseGet(List::of));
    }

    static final class Client implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isClient(context.getEnvironment());
        }
    }

    static final class Node implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !isClient(context.getEnvironment());
        }
    }
}
