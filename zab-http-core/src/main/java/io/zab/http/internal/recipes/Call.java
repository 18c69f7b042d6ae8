package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Inputs;
import io.zab.http.internal.http.Keys;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.console.Audit;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.StateReader;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request to a recipe route: its validated parameters and its deadline. Invalid input throws. */
final class Call {
    private final Request request;
    private final List<String> variables;
    private final Executor threads;
    private final Duration timeout;
    private final long deadline;
    private final Set<String> known = new LinkedHashSet<>(List.of("timeout"));
    private boolean usesBody;
    private @Nullable String intent;

    /** Creates a call. {@code variables} are the percent-encoded variable parts of the path. */
    Call(Request request, List<String> variables, Executor threads) {
        this.request = request;
        this.variables = variables;
        this.threads = threads;
        this.timeout = request.timeout();
        this.deadline = System.nanoTime() + timeout.toNanos();
    }

    /** Returns a variable of the path. {@code what} is its noun in error messages. */
    String name(int index, String what) {
        return Keys.decode(what, variables.get(index));
    }

    /** Returns a variable of the path that is a positive number. */
    long id(int index) {
        return parse("The id", variables.get(index), 1, Long.MAX_VALUE);
    }

    /** Returns a text parameter; empty if it is absent. */
    String text(String parameter) {
        known.add(parameter);
        String text = request.query().getOrDefault(parameter, "");
        return text.isEmpty() ? "" : Keys.checked("value of " + parameter, text);
    }

    /** Returns a parameter that is false by default. */
    boolean flag(String parameter) {
        known.add(parameter);
        return request.flag(parameter);
    }

    /** Returns a numeric parameter, or {@code absent}, which may be out of range. */
    long number(String parameter, long absent, long min, long max) {
        known.add(parameter);
        String text = request.query().get(parameter);
        return text == null ? absent : parse(parameter, text, min, max);
    }

    Duration millis(String parameter, long absent, long min, long max) {
        return Duration.ofMillis(number(parameter, absent, min, max));
    }

    /** Returns a parameter in ISO 8601 format; null if it is absent. */
    @Nullable
    Instant instant(String parameter) {
        String text = text(parameter);
        try {
            // A time has no space, so one stands for the unencoded sign of an offset.
            return request.query().containsKey(parameter) ? Instant.parse(text.replace(' ', '+')) : null;
        } catch (DateTimeParseException _) {
            throw new Rejection(400, parameter + " is \"" + text + "\"; use a time such as 2030-01-31T09:00:00Z");
        }
    }

    private static long parse(String what, String text, long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Reported below, like a number out of range.
        }
        throw new Rejection(400, what + " is \"" + text + "\"; use a whole number from " + min + " to " + max);
    }

    /** Rejects what the route's parser did not ask for, so that no condition is ignored. */
    void requireKnownInputs() {
        Inputs.requireOnly(request, known, "");
        if (!request.method().equals("GET")) {
            Inputs.requireNoTags(request, ". It has only the parameters " + String.join(", ", known));
            if (!usesBody) {
                Inputs.requireNoBody(request);
            }
        }
    }

    /** Returns the body. The server has checked its length against {@link RecipeRoutes#bodyBytesMax}. */
    byte[] body() {
        usesBody = true;
        return request.body();
    }

    Request request() {
        return request;
    }

    /** Returns the operations, which log this call's client as their actor. */
    Operations operations(Coordination zab) {
        return new Operations(zab, request.actor());
    }

    /** Names the operator's action that this call asks for, so that it is audited even if it never starts. */
    void intends(String action) {
        intent = action;
    }

    /** Records that the {@linkplain #intends intended} action has not started, and never will. */
    void auditRefusal() {
        if (intent != null) {
            new Audit(request.actor()).log(intent, "not applied");
        }
    }

    Duration timeout() {
        return timeout;
    }

    /** Returns the time until the deadline; negative once it has passed. */
    long leftNanos() {
        return deadline - System.nanoTime();
    }

    /** Returns the executor for building large responses. */
    Executor threads() {
        return threads;
    }

    /** Returns a copy of the future that fails at the deadline. The operation itself continues. */
    <T> CompletableFuture<T> inTime(CompletableFuture<T> future) {
        return future.copy().orTimeout(leftNanos(), TimeUnit.NANOSECONDS);
    }

    /** Reads the current state on one of the few threads that build responses, so a waiting call holds no list. */
    CompletableFuture<Response> read(Coordination zab, Function<StateReader, Response> reply) {
        return inTime(StateReader.current(zab)).thenApplyAsync(reply, threads);
    }

    /** Returns a 200 response with a JSON object. */
    static Response ok(@Nullable Object... namesAndValues) {
        return Response.json(200, Json.object(namesAndValues));
    }
}
