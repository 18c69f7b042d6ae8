package io.zab.spring;

import io.zab.embedded.internal.Key;
import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Decides whether the application runs a node or a client. */
final class Mode {
    private Mode() {}

    /** An application may fill {@code zab.peers} from its own variable {@code ZAB_SERVERS}, whose entries then have ids. */
    static boolean isClient(Environment environment) {
        String servers = list(environment, Key.SERVERS);
        return !servers.isBlank()
                && !(servers.matches("(?s).*\\d[=@].*")
                        && !list(environment, Key.PEERS).isBlank());
    }

    private static String list(Environment environment, Key key) {
        return String.join(
                ",",
                Binder.get(environment)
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
