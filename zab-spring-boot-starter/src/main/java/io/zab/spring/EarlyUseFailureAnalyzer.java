package io.zab.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains why a bean could not use a record or a mount. The library's own error advises a builder, which Spring calls. */
final class EarlyUseFailureAnalyzer extends AbstractFailureAnalyzer<BeanCreationException> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BeanCreationException failure) {
        if (!(failure.getMostSpecificCause() instanceof IllegalStateException cause)
                || !String.valueOf(cause.getMessage()).startsWith("No node has been started with")) {
            return null;
        }
        BeanCreationException innermost = failure;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof BeanCreationException nested) {
                innermost = nested;
            }
        }
        return new FailureAnalysis(
                "The bean \"" + innermost.getBeanName() + "\" used a record or a mount while it was created, as in"
                        + " @PostConstruct, before Spring had started a node with it.",
                "Inject Zab into that bean too, so that the node starts first, or move the call to an"
                        + " ApplicationRunner. The Replicated or Mount must be a bean of its own.",
                cause);
    }
}
