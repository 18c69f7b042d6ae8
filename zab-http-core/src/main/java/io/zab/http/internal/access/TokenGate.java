package io.zab.http.internal.access;

import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Admits a request if its bearer token has the rights that its route needs. */
final class TokenGate implements Gate {
    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");

    private final Supplier<Tokens> tokens;

    TokenGate(Supplier<Tokens> tokens) {
        this.tokens = tokens;
    }

    @Override
    public Decision check(Request request, List<Route> table) {
        List<Route> routes =
                table.stream().filter(route -> route.matches(request.path())).toList();
        Need need = routes.stream()
                .filter(route -> route.method().equals(request.method()))
                .map(Route::need)
                .findFirst()
                .orElse(null);
        if (need == Need.NOTHING) {
            return Decision.ADMITTED;
        }
        return authorize(request, need, routes);
    }

    /** Returns the request's token if it may read the status, and otherwise null. */
    @Nullable
    Token monitor(Request request) {
        return authorize(request, Need.READ_OR_ADMIN, List.of()).token();
    }

    private Decision authorize(Request request, @Nullable Need need, List<Route> routes) {
        String header = request.header("Authorization");
        Matcher bearer = BEARER.matcher(header == null ? "" : header);
        if (!bearer.matches()) {
            return challenge(request, 401, "", "This node needs a token, in the header Authorization: Bearer TOKEN");
        }
        Token token = tokens.get().find(bearer.group(1));
        if (token == null) {
            return challenge(
                    request,
                    401,
                    "invalid_token",
                    tokens.get().clientRightsOf(bearer.group(1)) != null
                            ? "A client's token works only at the client port"
                            : "The token is not in this node's token file");
        }
        if (need == null) {
            return Decision.rejected(unlisted(request, routes));
        }
        String record = need == Need.RECORD_READ || need == Need.RECORD_WRITE ? recordOf(request, routes) : "";
        return token.meets(need, record)
                ? new Decision(null, token)
                : challenge(
                        request, 403, "insufficient_scope", "This request needs a token with " + need.describe(record));
    }

    private static String recordOf(Request request, List<Route> routes) {
        return Objects.requireNonNull(Route.variables(routes.getFirst().path(), request.path()))
                .getFirst();
    }

    private static Response unlisted(Request request, List<Route> routes) {
        if (routes.isEmpty()) {
            return Response.refused(request, 404, "Unknown path " + request.path());
        }
        return Response.wrongMethod(
                request.method(), routes.stream().map(Route::method).collect(Collectors.joining(", ")));
    }

    /** The codes are those of RFC 6750. */
    private static Decision challenge(Request request, int status, String code, String error) {
        return Decision.rejected(Response.refused(request, status, error)
                .withHeader(
                        "WWW-Authenticate",
                        "Bearer realm=\"zab\"" + (code.isEmpty() ? "" : ", error=\"" + code + "\"")));
    }
}
