package io.zab.spring;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Reports a misspelt or malformed property that may hold a secret. Spring Boot's own report would print the value. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SecretFailureAnalyzer extends AbstractFailureAnalyzer<BindException> {
    private static final String PASSWORDS = "zab.zookeeper.sasl-users";
    private static final Pattern SUSPECT = Pattern.compile("zab\\.(zoo|zk|.*(sasl|digest|tok)).*");

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BindException cause) {
        if (cause.getCause() instanceof UnboundConfigurationPropertiesException unbound) {
            List<String> names = unbound.getUnboundProperties().stream()
                    .map(property -> property.getName().toString())
                    .toList();
            return names.stream().anyMatch(SUSPECT.asMatchPredicate())
                    ? new FailureAnalysis("zab has no properties " + names, "Correct the spelling.", cause)
                    : null;
        }
        return cause.getName().toString().startsWith(PASSWORDS)
                ? new FailureAnalysis(
                        PASSWORDS + " is not a map of user names to passwords",
                        "Set one property for each user, such as " + PASSWORDS + ".alice.",
                        cause)
                : null;
    }
}
