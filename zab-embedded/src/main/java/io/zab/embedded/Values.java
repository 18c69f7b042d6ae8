package io.zab.embedded;

import io.zab.StartException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the {@code zab.*} keys in the forms that Spring Boot accepts. It collects all errors for one report. */
final class Values {
    private static final Pattern OURS = Pattern.compile("(?i)zab[._].*");
    private static final Pattern ZOOKEEPER = Pattern.compile("(?i)zab[._]zookeeper[._].*");
    private static final Pattern INDEXED = Pattern.compile("(.+?)(?:\\[(\\d{1,5})]|[._](\\d{1,5})_?)");
    private static final Pattern AMOUNT = Pattern.compile("([+-]?\\d+)\\s*([a-zA-Z]*)");

    /** The variables of zab's commands, and those that Kubernetes sets for a service whose name starts with "zab". */
    private static final Pattern FOREIGN_NAME = Pattern.compile("ZAB_(API_TOKEN|LOCK_TOKEN|KEYTOOL_PASSWORD)"
            + "|ZAB\\w*_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT_\\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)");

    private static final Pattern SERVICE_LINK = Pattern.compile("ZAB\\w*_PORT=(tcp|udp|sctp)://.*");

    private static final List<String> SIZE_UNITS = List.of("B", "KB", "MB", "GB", "TB");
    private static final Map<String, ChronoUnit> TIME_UNITS = Map.of(
            "ns", ChronoUnit.NANOS,
            "us", ChronoUnit.MICROS,
            "ms", ChronoUnit.MILLIS,
            "", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    private final Map<Key, String> texts = new EnumMap<>(Key.class);
    private final List<String> problems = new ArrayList<>();

    Values(Map<String, String> source) {
        SortedMap<Integer, String> peers = new TreeMap<>();
        new TreeMap<>(source).forEach((name, value) -> {
            if (OURS.matcher(name).matches()
                    && !FOREIGN_NAME.matcher(name).matches()
                    && !SERVICE_LINK.matcher(name + "=" + value).matches()) {
                add(name, value.strip(), peers);
            }
        });
        if (!peers.isEmpty()) {
            if (peers.lastKey() != peers.size() - 1) {
                report(Key.PEERS + " has the indices " + peers.keySet() + ". Number the entries from 0, without gaps");
            }
            put(Key.PEERS, String.join(",", peers.values()));
        }
    }

    private void add(String name, String value, Map<Integer, String> peers) {
        Matcher indexed = INDEXED.matcher(name);
        boolean isElement = indexed.matches();
        Key key = Key.named(isElement ? indexed.group(1) : name);
        if (isElement && key == Key.PEERS) {
            int index = Integer.parseInt(indexed.group(2) != null ? indexed.group(2) : indexed.group(3));
            String other = peers.put(index, value);
            requireSame(key + "[" + index + "]", other == null ? value : other, value);
        } else if (ZOOKEEPER.matcher(name).matches()) {
            report(name + " works only in Spring Boot. Build a ZkServer, and add its mount in the setup function");
        } else if (key == null || (isElement && key != Key.RECIPE_NAMES)) {
            // The value is left out, because it may be a secret.
            report(name + " is not a setting of zab. Correct its spelling or remove it");
        } else {
            put(key, value);
        }
    }

    private void put(Key key, String value) {
        requireSame(key.toString(), texts.computeIfAbsent(key, absent -> value), value);
    }

    private void requireSame(String name, String one, String other) {
        if (!one.equals(other)) {
            report(name + " is set twice, to \"" + one + "\" and \"" + other + "\". Remove one of the spellings");
        }
    }

    void report(String problem) {
        if (!problems.contains(problem)) {
            problems.add(problem);
        }
    }

    /** Throws a {@link StartException} with all errors so far, if there are any. */
    void requireValid() {
        if (!problems.isEmpty()) {
            throw new StartException(
                    problems.size() == 1
                            ? "Cannot start zab: " + problems.get(0)
                            : "Cannot start zab: " + problems.size() + " errors\n- " + String.join("\n- ", problems));
        }
    }

    /** An empty value counts as unset, because manifests often pass one for a key that does not apply. */
    boolean has(Key key) {
        return text(key).isPresent();
    }

    Optional<String> text(Key key) {
        return textOrEmpty(key).filter(text -> !text.isEmpty());
    }

    Optional<String> textOrEmpty(Key key) {
        return Optional.ofNullable(texts.get(key));
    }

    boolean flag(Key key, boolean unset) {
        return parse(key, "true or false", text -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "on", "yes", "1" -> true;
                    case "false", "off", "no", "0" -> false;
                    default -> throw new IllegalArgumentException();
                })
                .orElse(unset);
    }

    Optional<Integer> integer(Key key) {
        return parse(key, "a whole number of at most 32 bits", text -> Math.toIntExact(wholeNumber(text)));
    }

    Optional<Long> count(Key key) {
        return parse(key, "a whole number", Values::wholeNumber);
    }

    private static long wholeNumber(String text) {
        return text.matches("-?(0[xX]|#).*") ? Long.decode(text) : Long.parseLong(text);
    }

    Optional<Duration> duration(Key key) {
        return parse(key, "a duration such as 500ms, 10s or PT1M", text -> {
            Matcher amount = AMOUNT.matcher(text);
            ChronoUnit unit = amount.matches() ? TIME_UNITS.get(amount.group(2).toLowerCase(Locale.ROOT)) : null;
            return unit == null ? Duration.parse(text) : Duration.of(Long.parseLong(amount.group(1)), unit);
        });
    }

    Optional<Long> bytes(Key key) {
        return parse(key, "a size such as 512KB or 64MB", text -> {
            Matcher amount = AMOUNT.matcher(text);
            int unit = !amount.matches() ? -1 : amount.group(2).isEmpty() ? 0 : SIZE_UNITS.indexOf(amount.group(2));
            if (unit < 0) {
                throw new IllegalArgumentException();
            }
            return Math.multiplyExact(Long.parseLong(amount.group(1)), 1L << (10 * unit));
        });
    }

    /** A placeholder or prefix that was taken literally would start the node on a new, empty directory. */
    Optional<Path> path(Key key) {
        return parse(key, "a file system path without a placeholder or a prefix", text -> {
            if (text.contains("${") || text.contains("$(") || text.matches("(classpath:|file:|~/).*")) {
                throw new IllegalArgumentException();
            }
            return Path.of(text);
        });
    }

    private <T> Optional<T> parse(Key key, String expected, Function<String, T> parser) {
        try {
            return text(key).map(parser);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            report(key + " is \"" + texts.get(key) + "\". Use " + expected);
            return Optional.empty();
        }
    }
}
