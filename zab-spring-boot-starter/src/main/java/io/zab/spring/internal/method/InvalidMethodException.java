package io.zab.spring.internal.method;

import io.zab.StartException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A start-up failure whose message names the bean and the annotated method to correct. */
final class InvalidMethodException extends StartException {
    private static final long serialVersionUID = 1;

    InvalidMethodException(String message) {
        super(message);
    }

    InvalidMethodException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Makes Spring Boot report it in a few lines instead of a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<InvalidMethodException> {
        @Override
        protected FailureAnalysis analyze(Throwable rootFailure, InvalidMethodException cause) {
            return new FailureAnalysis(
                    cause.getMessage(), "Correct the method named above, and start the application again.", cause);
        }
    }
}
