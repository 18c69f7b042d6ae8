package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Refusal;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a client's token permits. Tokens with equal rights share their limits.
 *
 * @param name identifies the token in lists and logs, and is not secret
 * @param namespaces {@link #ANY} permits every name, also outside any namespace
 * @param applications the application names that it may use besides the names of its namespaces, or {@link #ANY}
 * @param connectionsMax the limit on each server
 */
public record Rights(String name, List<String> namespaces, List<String> applications, int connectionsMax) {
    public static final String ANY = "*";
    public static final int DEFAULT_CONNECTIONS_MAX = 4096;

    public Rights {
        namespaces = List.copyOf(new TreeSet<>(namespaces));
        applications = List.copyOf(new TreeSet<>(applications));
    }

    /** Checks a full name, a key or a prefix. */
    @Nullable
    Refusal checkName(String full) {
        int colon = full.indexOf(':');
        return namespaces.contains(ANY) || (colon > 0 && namespaces.contains(full.substring(0, colon)))
                ? null
                : Refusal.invalid(Checks.quote(full) + " is outside the namespaces " + namespaces
                        + " of this client's token. Set zab.namespace, or add the namespace to the token with ns=");
    }

    @Nullable
    Refusal checkApplication(Application application) {
        return Checks.first(
                application.namespace().isEmpty() ? null : checkName(application.namespace() + ":"),
                checkApplicationName(application.name()),
                checkApplicationName(application.formerName()));
    }

    private @Nullable Refusal checkApplicationName(String used) {
        return used.isEmpty() || includes(applications, used) || includes(namespaces, used)
                ? null
                : Refusal.invalid("this client's token does not permit the application " + Checks.quote(used)
                        + ". Set zab.application, or add the name to the token with app=");
    }

    private static boolean includes(List<String> names, String used) {
        return names.contains(ANY) || names.contains(used);
    }
}
