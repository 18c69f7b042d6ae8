package io.zab.server.access;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rights that each route needs. A node with tokens does not serve a route that is missing here. */
final class RouteRights {
    /** What a route asks of a token. */
    enum Need {
        NOTHING("no right", rights -> true),
        READ("the right read", rights -> rights.contains(Right.READ)),
        WRITE("the right write", rights -> rights.contains(Right.WRITE)),
        ADMIN("the right admin", rights -> rights.contains(Right.ADMIN)),
        READ_OR_ADMIN("the right read or admin", rights -> rights.contains(Right.READ) || rights.contains(Right.ADMIN)),
        READ_AND_WRITE("the rights read and write", rights -> rights.containsAll(Set.of(Right.READ, Right.WRITE)));

        final String text;

        @SuppressWarnings("ImmutableEnumChecker") // the predicates have no state
        final Predicate<Set<Right>> isMetBy;

        Need(String text, Predicate<Set<Right>> isMetBy) {
            this.text = text;
            this.isMetBy = isMetBy;
        }
    }

    record Rule(Need need, List<String> methods, Pattern path) {}

    private static final List<Rule> RULES = List.of(
            rule(Need.NOTHING, "GET", "/health/(live|ready|safe-to-restart)"),
            // The page's files hold no data, and it needs them to ask for a token.
            rule(Need.NOTHING, "GET", "/", "/live/[a-z]+\\.(js|css|svg)"),
            rule(Need.READ_OR_ADMIN, "GET", "/status", "/members", "/metrics"),
            rule(Need.ADMIN, "POST", "/members", "/leader", "/backup"),
            rule(Need.READ, "GET", "/live/(state|members|report)"),
            rule(Need.READ, "GET", "/kv/{key}", "/dump", "/entries"),
            rule(Need.WRITE, "PUT DELETE", "/kv/{key}"),
            rule(Need.WRITE, "POST", "/locks/{}"),
            rule(Need.WRITE, "PUT DELETE", "/locks/{}/{}"),
            rule(Need.READ_OR_ADMIN, "GET", "/holds/{}"),
            rule(Need.ADMIN, "DELETE", "/holds/{}/{}"),
            rule(Need.READ, "GET", "/jobs", "/jobs/{}"),
            rule(Need.WRITE, "POST", "/jobs/{}/(trigger|pause|resume)"),
            rule(Need.WRITE, "DELETE", "/jobs/{}"),
            rule(Need.ADMIN, "DELETE", "/jobs/{}/runs/{}"),
            rule(Need.READ, "GET", "/queues/{}", "/queues/{}/dead"),
            rule(Need.WRITE, "POST", "/queues/{}", "/queues/{}/(ack|nack|extend)/{}"),
            rule(Need.WRITE, "POST DELETE", "/queues/{}/dead/{}"),
            rule(Need.READ_AND_WRITE, "POST", "/queues/{}/take"),
            rule(Need.READ, "GET", "/config/(keys|watch)", "/config/(keys|history)/{key}"),
            rule(Need.WRITE, "PUT DELETE", "/config/keys/{key}"),
            rule(Need.WRITE, "POST", "/config/rollback/{key}"),
            rule(Need.READ, "GET", "/work/{}"),
            rule(Need.WRITE, "POST", "/work/{}/workers"),
            rule(Need.WRITE, "PUT DELETE", "/work/{}/(items|workers)/{}"));

    private RouteRights() {}

    /** Each path is a regular expression, in which <code>{}</code> is a segment and <code>{key}</code> the rest. */
    private static Rule rule(Need need, String methods, String... paths) {
        String any = Arrays.stream(paths)
                .map(path -> path.replace("{}", "[^/]*").replace("{key}", ".*"))
                .collect(Collectors.joining("|"));
        return new Rule(need, List.of(methods.split(" ")), Pattern.compile(any, Pattern.DOTALL));
    }

    /** Returns the rules for a raw path, as the routes see it. Their methods differ. */
    static List<Rule> of(String path) {
        return RULES.stream().filter(rule -> rule.path.matcher(path).matches()).toList();
    }
}
