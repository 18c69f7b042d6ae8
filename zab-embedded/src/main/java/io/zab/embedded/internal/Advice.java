package io.zab.embedded.internal;

import static java.util.stream.Collectors.joining;

import io.zab.StartException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rewrites the settings that a message mentions to the names under which its reader can change them. */
public final class Advice {
    /** A name inside a path, a host name or quotes is the user's text. */
    private static final String START = "(?<![\\w./\\\\\"=-])";

    /** Groups: the object that has the option, the option, and its argument. */
    private static final Pattern OPTION = Pattern.compile(START
            + "(NettyTransport\\.builder\\(\\)\\.|timeouts\\(\\.\\.\\.\\): (?=[a-z]))?"
            + "((?:outstandingMax: |snapshotEvery: )?[a-z]\\w*+)"
            + "(?:\\((\\.\\.\\.|\".*?\"|[\\w-][\\w.-]*|)\\)|(?![/\\\\(=]))");

    private static final Pattern PROPERTY_OR_FLAG =
            Pattern.compile(START + "((?:zab\\.|--)[a-z.-]*[a-z])(?:=(true))?(?![\\w/])");

    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 16;

    /** The options that stand for several properties. */
    private static final Map<String, String> GROUPS =
            Map.of("timeouts", "zab.timeouts", "outstandingMax", "zab.outstanding-max");

    private static final Map<String, List<Key>> KEYS = new HashMap<>();

    static {
        for (Key key : Key.values()) {
            KEYS.put(key.toString(), List.of(key));
            KEYS.putIfAbsent(key.flag(), List.of(key));
            KEYS.put(
                    key.option(),
                    Stream.of(Key.values())
                            .filter(other -> other.option().equals(key.option()))
                            .toList());
        }
    }

    private Advice() {}

    /** Replaces each builder option in {@code message} with the name that {@code names} gives its key. */
    public static String replaceOptions(String message, Function<Key, String> names) {
        return OPTION.matcher(message).replaceAll(found -> Matcher.quoteReplacement(option(found, names)));
    }

    /** Like {@link #replaceOptions}, for properties and flags. */
    public static String replacePropertiesAndFlags(String message, Function<Key, String> names) {
        return PROPERTY_OR_FLAG
                .matcher(message)
                .replaceAll(found ->
                        Matcher.quoteReplacement(rename(found.group(), found.group(1), found.group(2), names)));
    }

    /** Returns the message of a failed start. It renames only zab's words, and not the path or the cause that they quote. */
    public static String restate(Throwable failure, @Nullable Path path, UnaryOperator<String> rename) {
        String quoted = Stream.concat(
                        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                                .limit(CAUSES_MAX)
                                .skip(1)
                                .filter(cause -> !(cause instanceof StartException))
                                .map(Throwable::getMessage),
                        Stream.ofNullable(path)
                                .map(given -> given.toAbsolutePath().normalize().toString()))
                .filter(text -> text != null && !text.isEmpty())
                .map(text -> Pattern.quote(text) + "|")
                .collect(joining());
        return Pattern.compile("(?s)(.*?)(" + quoted + "\\z)")
                .matcher(String.valueOf(failure.getMessage()))
                .replaceAll(part -> Matcher.quoteReplacement(rename.apply(part.group(1)) + part.group(2)));
    }

    private static String option(MatchResult found, Function<Key, String> names) {
        String option = found.group(2);
        String argument = found.group(3);
        if (option.equals("fixedVoters")) {
            return names.apply(Key.DYNAMIC_MEMBERSHIP) + "=false";
        }
        boolean isPlainWord =
                found.group(1) == null && argument == null && option.chars().noneMatch(Character::isUpperCase);
        return isPlainWord ? option : GROUPS.getOrDefault(option, rename(found.group(), option, argument, names));
    }

    private static String rename(String original, String name, @Nullable String argument, Function<Key, String> names) {
        List<Key> keys = KEYS.get(name);
        if (keys == null) {
            return original;
        }
        String renamed = keys.stream().map(names).collect(joining(" and "));
        if (argument == null || argument.equals("...") || renamed.contains("=")) {
            return renamed;
        }
        String value = argument.isEmpty() ? "true" : argument.replaceFirst("^\"([\\w.:-]+)\"$", "$1");
        value += keys.contains(Key.PAYLOAD_MAX) ? "B" : "";
        if (renamed.startsWith("--")) {
            return value.equals("true") ? renamed : renamed + " " + value;
        }
        return renamed + "=" + value;
    }
}
