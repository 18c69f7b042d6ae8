package io.zab.recipes.internal;

import io.zab.recipes.internal.format.command.Records;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Holds each new {@link ScriptedCluster} at the previous version of the mount, in this class and its nested classes. */
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@ExtendWith(AtPreviousVersion.Mode.class)
public @interface AtPreviousVersion {
    /** Marks a test of something that differs at that version. The value states the difference. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Skip {
        String value();
    }

    final class Mode implements BeforeAllCallback, AfterAllCallback, ExecutionCondition {
        @Override
        public void beforeAll(ExtensionContext context) {
            ScriptedCluster.DEFAULT_VERSION.set(Records.VERSION - 1);
        }

        @Override
        public void afterAll(ExtensionContext context) {
            ScriptedCluster.DEFAULT_VERSION.remove();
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
