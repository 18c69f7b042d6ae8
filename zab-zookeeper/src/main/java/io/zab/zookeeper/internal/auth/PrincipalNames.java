package io.zab.zookeeper.internal.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns Kerberos principals into {@code sasl} identities by ZooKeeper's {@code auth_to_local} rules. Immutable. */
public final class PrincipalNames {
    private static final Pattern RULE = Pattern.compile("(?:DEFAULT|RULE:\\[(?<parts>\\d{1,2}):(?<format>[^]]*)]"
            + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?)\\s*");
    private static final Pattern PRINCIPAL = Pattern.compile("(?<name>[^/@]+)(?:/(?<host>[^/@]+))?@(?<realm>[^/@]+)");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");

    private interface Rule {
        /** Returns the short name, or null if the rule does not match. The first part is the realm. */
        @Nullable
        String apply(List<String> parts, String defaultRealm);
    }

    private final List<Rule> rules = new ArrayList<>();
    private final boolean removeHost;
    private final boolean removeRealm;

    /** Throws {@link IllegalArgumentException} for a malformed rule. */
    public PrincipalNames(String text, boolean removeHost, boolean removeRealm) {
        this.removeHost = removeHost;
        this.removeRealm = removeRealm;
        for (String rest = text.strip(); !rest.isEmpty(); ) {
            Matcher rule = RULE.matcher(rest);
            if (!rule.lookingAt()) {
                throw malformed(null);
            }
            try {
                rules.add(parse(rule));
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw malformed(e);
            }
            rest = rest.substring(rule.end());
        }
    }

    private IllegalArgumentException malformed(@Nullable Exception cause) {
        return new IllegalArgumentException(
                "Rule " + (rules.size() + 1)
                        + " for Kerberos names is malformed. Write DEFAULT, or a rule such as RULE:[2:$1@$0](.*@CORP)s/@.*//",
                cause);
    }

    private static Rule parse(Matcher rule) {
        if (rule.group("parts") == null) {
            return (parts, defaultRealm) -> parts.get(0).equals(defaultRealm) ? parts.get(1) : null;
        }
        int size = Integer.parseInt(rule.group("parts")) + 1;
        String format = rule.group("format");
        REFERENCE.matcher(format).results().forEach(part -> Objects.checkIndex(Integer.parseInt(part.group(1)), size));
        Pattern filter = Pattern.compile(Objects.requireNonNullElse(rule.group("filter"), ".*"));
        Pattern from = Pattern.compile(Objects.requireNonNullElse(rule.group("from"), ""));
        String to = Objects.requireNonNullElse(rule.group("to"), "");
        boolean all = rule.group("all") != null;
        return (parts, _) -> {
            if (parts.size() != size) {
                return null;
            }
            String name = REFERENCE
                    .matcher(format)
                    .replaceAll(part -> Matcher.quoteReplacement(parts.get(Integer.parseInt(part.group(1)))));
            if (!filter.matcher(name).matches()) {
                return null;
            }
            return all ? from.matcher(name).replaceAll(to) : from.matcher(name).replaceFirst(to);
        };
    }

    /** Without a short name, a principal stays whole. A user of another realm then cannot pass for a local one. */
    public String identityOf(String principal, String defaultRealm) {
        Matcher parsed = PRINCIPAL.matcher(principal);
        if (!parsed.matches()) {
            return principal;
        }
        String host = parsed.group("host");
        String realm = parsed.group("realm");
        List<String> parts =
                host == null ? List.of(realm, parsed.group("name")) : List.of(realm, parsed.group("name"), host);
        return rules.stream()
                .map(rule -> rule.apply(parts, defaultRealm))
                .filter(Objects::nonNull)
                .findFirst()
                .filter(name -> name.matches("[^/@]+"))
                .map(name -> name + (removeHost || host == null ? "" : "/" + host) + (removeRealm ? "" : "@" + realm))
                .orElse(principal);
    }
}
