package io.zab.recipes.internal;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test class twice. The second time, {@link ScriptedCluster#zab} returns a client of the node. */
@Retention(RetentionPolicy.RUNTIME)
@ClassTemplate
@ExtendWith(OnNodesAndClients.Provider.class)
public @interface OnNodesAndClients {
    /** Marks a test of something that a client does not have. The value names it. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface NodesOnly {
        String value();
    }

    final class Provider implements ClassTemplateInvocationContextProvider {
        @Override
        public boolean supportsClassTemplate(ExtensionContext context) {
            return true;
        }

        @Override
        public Stream<Mode> provideClassTemplateInvocationContexts(ExtensionContext context) {
            return Stream.of(new Mode(false), new Mode(true));
        }
    }

    record Mode(boolean clients)
            implements ClassTemplateInvocationContext,
                    BeforeClassTemplateInvocationCallback,
                    AfterClassTemplateInvocationCallback,
                    ExecutionCondition {
        static final ThreadLocal<Boolean> CLIENTS = new InheritableThreadLocal<>();

        @Override
        public String getDisplayName(int index) {
            return clients ? "on clients" : "on nodes";
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public void beforeClassTemplateInvocation(ExtensionContext context) {
            CLIENTS.set(clients);
        }

        @Override
        public void afterClassTemplateInvocation(ExtensionContext context) {
            CLIENTS.remove();
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return context.getTestMethod()
                    .map(method -> method.getAnnotation(NodesOnly.class))
                    .filter(any -> clients)
                    .map(only -> ConditionEvaluationResult.disabled(only.value()))
                    .orElse(ConditionEvaluationResult.enabled(""));
        }
    }
}
