package io.zab.recipes.internal;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Makes {@link ScriptedCluster#zab} return a client of the node, in this class and its nested classes. */
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@ExtendWith(OnClients.Mode.class)
public @interface OnClients {
    /** Marks a test of something that differs on a client. The value states the difference. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Skip {
        String value();
    }

    final class Mode implements BeforeAllCallback, AfterAllCallback, ExecutionCondition {
        static final ThreadLocal<Boolean> CLIENTS = new InheritableThreadLocal<>();

        @Override
        public void beforeAll(ExtensionContext context) {
            CLIENTS.set(true);
        }

        @Override
        public void afterAll(ExtensionContext context) {
            CLIENTS.remove();
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return context.getTestMethod()
                    .map(method -> method.getAnnotation(Skip.class))
                    .map(skip -> ConditionEvaluationResult.disabled(skip.value()))
                    .orElse(ConditionEvaluationResult.enabled(""));
        }
    }
}
