package io.zab.spring.internal.actuate;

import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.ResultLostException;
import io.zab.recipes.internal.node.console.RefusedException;
import java.security.Principal;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Maps the outcome of an operation to a response. It carries the reason, which Spring Boot's error page hides. */
final class Responses {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);
    private static final int CONFLICT = 409;
    private static final int GATEWAY_TIMEOUT = 504;

    private Responses() {}

    /** Names the caller for the audit log. */
    static String actor(SecurityContext security) {
        Principal user = security.getPrincipal();
        return (user == null ? "anonymous" : user.getName()) + " at Actuator";
    }

    /** Starts an operation with a deadline, and waits for it. */
    static WebEndpointResponse<Map<String, Object>> await(
            @Nullable Duration timeout, Function<Duration, CompletableFuture<Map<String, Object>>> operation) {
        try {
            return new WebEndpointResponse<>(operation.apply(deadline(timeout)).join());
        } catch (IllegalArgumentException e) {
            return error(e, WebEndpointResponse.STATUS_BAD_REQUEST);
        } catch (RefusedException e) {
            return error(e, e.status());
        } catch (NotAppliedException e) {
            return error(e, CONFLICT);
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof RefusedException refused) {
                return error(cause, refused.status());
            }
            boolean mayBeApplied = cause instanceof OutcomeUnknownException || cause instanceof ResultLostException;
            return error(cause, mayBeApplied ? GATEWAY_TIMEOUT : CONFLICT);
        }
    }

    private static Duration deadline(@Nullable Duration timeout) {
        if (timeout == null) {
            return DEFAULT_TIMEOUT;
        }
        if (!timeout.isPositive() || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException("timeout is " + timeout + ". Use more than 0s and at most 1h");
        }
        return timeout;
    }

    private static WebEndpointResponse<Map<String, Object>> error(Throwable cause, int status) {
        return new WebEndpointResponse<>(Map.of("error", String.valueOf(cause.getMessage())), status);
    }
}
