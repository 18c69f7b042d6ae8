package io.zab.spring.internal.test;

import io.zab.embedded.internal.PropertyException;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Names {@code @AutoConfigureZab} when a test without it cannot start a node. It does not need spring-test. */
public final class TestHint {
    private static final String MARKER = "zabTestHint";

    private TestHint() {}

    static void enable(ConfigurableEnvironment environment) {
        environment.getPropertySources().addLast(new MapPropertySource(MARKER, Map.of()));
    }

    /** Returns the result of a start-up step, and in such a test adds the hint to a failure of the settings. */
    public static <T> T onFailure(ConfigurableEnvironment environment, Supplier<T> step) {
        try {
            return step.get();
        } catch (PropertyException e) {
            if (!environment.getPropertySources().contains(MARKER)) {
                throw e;
            }
            String message =
                    e.getMessage() + "\nTo give this test a node of its own, annotate its class with @AutoConfigureZab";
            Throwable cause = e.getCause();
            throw cause == null ? new PropertyException(message) : new PropertyException(message, cause);
        }
    }
}
