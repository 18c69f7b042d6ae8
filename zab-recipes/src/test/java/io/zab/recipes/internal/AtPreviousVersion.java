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

/** Holds each new {@link ScriptedCluster} at an earlier version of the mount, in this class and its nested classes. */
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@ExtendWith(AtPreviousVersion.Mode.class)
public @interface AtPreviousVersion {
    int value() default Records.VERSION - 1;

    /** Marks a test of something that differs at earlier versions. The value states the difference. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Skip {
        String value();

        /** Returns the last version that differs. */
        int upTo() default 3;
    }

    final class Mode implements BeforeAllCallback, AfterAllCallback, ExecutionCondition {
        @Override
        public void beforeAll(ExtensionContext context) {
            ScriptedCluster.DEFAULT_VERSION.set(versionOf(context));
        }

        private static int versionOf(ExtensionContext context) {
            AtPreviousVersion own = context.getRequiredTestClass().getAnnotation(AtPreviousVersion.class);
            return own != null ? own.value() : versionOf(context.getParent().orElseThrow());
        }

        @Override
        public void afterAll(ExtensionContext context) {
            ScriptedCluster.DEFAULT_VERSION.remove();
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return context.getTestMethod()
                    .map(method -> method.getAnnotation(Skip.class))
                    .filter(skip -> versionOf(context) <= skip.upTo())
                    .map(skip -> ConditionEvaluationResult.disabled(skip.value()))
                    .orElse(ConditionEvaluationResult.enabled(""));
        }
    }
}
