package io.zab.spring.internal.actuate;

import io.zab.DeadlinePassedException;
import io.zab.OutcomeUnknownException;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.console.Audit;
import io.zab.recipes.internal.node.console.Listings;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.OperatorAction;
import io.zab.recipes.internal.node.console.Purge;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Serves the console's lists, and its actions if the application allows that.
 *
 * <p>Actuator takes a write's parameters from the URL too, and shows an endpoint no headers. So any web site could send
 * an action through a visitor's browser, if the action did not need a secret.
 */
@WebEndpoint(id = "zabconsole", defaultAccess = Access.READ_ONLY)
public final class ConsoleEndpoint {
    /** The prefix of the {@link Options}. */
    public static final String PREFIX = "management.endpoint.zabconsole";

    private static final int SECRET_CHARS_MIN = 16;
    private static final int FORBIDDEN = 403;

    /** The endpoint's own properties. A default access for all endpoints grants no action. */
    public record Options(@Nullable Access access, @Nullable String secret, boolean showValues) {}

    private final ZabNode node;
    private final Coordination zab;
    private final Options options;

    /** Creates the endpoint. */
    public ConsoleEndpoint(ZabNode node, Coordination zab, Options options) {
        this.node = node;
        this.zab = zab;
        this.options = options;
    }

    /** Returns one page of a list. */
    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> list(
            @Selector String what,
            @Nullable String name,
            @Nullable String filter,
            @Nullable String after,
            @Nullable Integer max,
            @Nullable Long id) {
        return await(() -> {
            Listings.Query query = new Listings.Query(
                    Objects.toString(name, ""),
                    Objects.toString(filter, ""),
                    Objects.toString(after, ""),
                    max == null ? Listings.PAGE_DEFAULT : max,
                    id == null ? 0 : id);
            return new Listings(zab, options.showValues)
                    .page(what, query, Runnable::run)
                    .thenApply(LinkedHashMap::new);
        });
    }

    /** Performs an action. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> perform(
            SecurityContext security,
            @Selector String what,
            @Nullable String secret,
            @Nullable String name,
            @Nullable Long seen,
            @Nullable Long to,
            @Nullable String value,
            @Nullable String filter) {
        String denial = denial(Objects.toString(secret, ""));
        if (denial != null) {
            return new WebEndpointResponse<>(Map.of("error", denial), FORBIDDEN);
        }
        Operations operations = new Operations(zab, Responses.actor(security));
        String target = Objects.toString(name, "");
        return await(() -> operations
                .perform(
                        OperatorAction.named(what),
                        target,
                        seen == null ? Operations.ABSENT : seen,
                        to == null ? Operations.ABSENT : to,
                        value,
                        Objects.toString(filter, ""))
                .thenApply(done -> Operations.response(target, done)));
    }

    /** Describes what {@code purge/KIND} would delete. */
    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> preview(
            @Selector String what, @Selector String kind, @Nullable String name, @Nullable String prefix) {
        return await(() -> new Listings(zab, options.showValues)
                .preview(selection(what, kind, name, prefix), Runnable::run)
                .thenApply(LinkedHashMap::new));
    }

    /** Deletes what a preview has described. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> purge(
            SecurityContext security,
            @Selector String what,
            @Selector String kind,
            @Nullable String secret,
            @Nullable String name,
            @Nullable String prefix,
            @Nullable Long seen) {
        String denial = denial(Objects.toString(secret, ""));
        if (denial != null) {
            return new WebEndpointResponse<>(Map.of("error", denial), FORBIDDEN);
        }
        Operations operations = new Operations(zab, Responses.actor(security));
        return await(() -> operations
                .purge(selection(what, kind, name, prefix), seen == null ? Operations.ABSENT : seen)
                .thenApply(count -> Map.of("count", count)));
    }

    private WebEndpointResponse<Map<String, Object>> await(Supplier<CompletableFuture<Map<String, Object>>> operation) {
        return Responses.await(
                null,
                _ -> operation
                        .get()
                        .exceptionallyCompose(
                                thrown -> CompletableFuture.failedFuture(withOutage(Audit.cause(thrown)))));
    }

    /** Begins the message of a timeout with the lack of a quorum, if this node sees one. The outcome stays the same. */
    private Throwable withOutage(Throwable failure) {
        String shortage = Quorum.shortage(node);
        if (shortage == null) {
            return failure;
        }
        String message = Quorum.MISSING + ": " + shortage + ". " + failure.getMessage();
        return switch (failure) {
            case DeadlinePassedException _ -> new DeadlinePassedException(message);
            case OutcomeUnknownException _ -> new OutcomeUnknownException(message);
            default -> failure;
        };
    }

    private static Purge selection(String what, String kind, @Nullable String name, @Nullable String prefix) {
        if (!what.equals("purge")) {
            throw new IllegalArgumentException("Only purge takes a kind. Use a path such as purge/counters");
        }
        return Purge.of(kind, Objects.toString(name, ""), Objects.toString(prefix, ""));
    }

    private @Nullable String denial(String secret) {
        if (options.access != Access.UNRESTRICTED
                || options.secret == null
                || options.secret.length() < SECRET_CHARS_MIN) {
            return "Actions are not allowed. Set " + PREFIX + ".access=unrestricted, and " + PREFIX
                    + ".secret to at least " + SECRET_CHARS_MIN + " random characters";
        }
        return MessageDigest.isEqual(
                        secret.getBytes(StandardCharsets.UTF_8), options.secret.getBytes(StandardCharsets.UTF_8))
                ? null
                : "\"secret\" is missing or wrong. Send the value of " + PREFIX + ".secret";
    }
}
