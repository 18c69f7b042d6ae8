package io.zab.recipes.internal.format;

import java.util.regex.Pattern;

/** Maps the names that an application uses to the full names that are stored. The empty namespace changes nothing. */
public record Namespace(String name) {
    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9._-]{0,64}");

    public static final Namespace NONE = new Namespace("");

    public Namespace {
        if (!VALID.matcher(name).matches()) {
            throw new IllegalArgumentException("The namespace is " + Checks.quote(name)
                    + ". Use at most 64 ASCII letters, digits, dots, hyphens and underscores");
        }
    }

    public String prefix() {
        return name.isEmpty() ? "" : name + ":";
    }

    /** An empty name stays empty, so that it is still refused. */
    public String full(String local) {
        return local.isEmpty() || name.isEmpty() ? local : prefix() + local;
    }

    public boolean contains(String full) {
        return name.isEmpty() || (full.length() > name.length() + 1 && full.startsWith(prefix()));
    }

    public String local(String full) {
        return full.substring(prefix().length());
    }
}
