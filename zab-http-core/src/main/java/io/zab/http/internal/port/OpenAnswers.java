package io.zab.http.internal.port;

import io.zab.NodeHealth;
import io.zab.NodeHealth.Check;
import io.zab.embedded.internal.Key;
import io.zab.micrometer.RecipeMetrics;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes an application's data from the probes and the scrapes that came without a token. */
final class OpenAnswers {
    /** Matches every label, so that no search begins inside a value. */
    private static final Pattern LABEL = Pattern.compile("(?<=[{,])(\\w+)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    private static final Set<String> NAME_LABELS = Set.of("name", "queue");
    private static final int ALIAS_BYTES = 6;

    private OpenAnswers() {}

    /** A reason may quote an exception of a state machine, a key or the name of a recipe, so none is passed on. */
    static NodeHealth health(NodeHealth full) {
        return new NodeHealth(
                fixed(full.live(), "zab is running", "zab has stopped, or is blocked"),
                fixed(full.ready(), "zab is ready", "zab is not ready"),
                fixed(full.safeToRestart(), "the others can do without this process now", "a restart is not safe now"));
    }

    private static Check fixed(Check check, String passed, String failed) {
        return check.ok()
                ? Check.passed(passed)
                : Check.failed(failed + ". To see why, send a token of " + Key.HTTP_TOKENS + ", or call Zab.health()");
    }

    /**
     * Replaces the name of each queue and job with an alias, unless the user has listed it. Each keeps its own series, so
     * that the alerts still fire.
     *
     * @param secret is the same on all nodes, and keeps a reader from testing guesses of a name
     */
    static String scrape(String full, Set<String> listed, String secret) {
        return LABEL.matcher(full).replaceAll(label -> {
            String name = unescape(label.group(2));
            boolean shown =
                    !NAME_LABELS.contains(label.group(1)) || name.equals(RecipeMetrics.OTHER) || listed.contains(name);
            return Matcher.quoteReplacement(
                    shown ? label.group() : label.group(1) + "=\"(" + alias(secret + name) + ")\"");
        });
    }

    private static String unescape(String value) {
        // The escapes of Prometheus's text format are a subset of Java's.
        return value.translateEscapes();
    }

    private static String alias(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, ALIAS_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every JDK has SHA-256", e);
        }
    }
}
