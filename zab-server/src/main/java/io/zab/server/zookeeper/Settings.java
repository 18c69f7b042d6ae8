package io.zab.server.zookeeper;

import io.zab.embedded.internal.Typos;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a zoo.cfg and the {@code zookeeper.*} system properties. As in ZooKeeper, the file wins. It remembers which
 * keys were read, so that every other one is refused or reported.
 */
public final class Settings {
    private static final String PREFIX = "zookeeper.";

    private static final Pattern WRITTEN_PREFIX = Pattern.compile("(?i)^(-D)?zookeeper\\.");

    /** The system properties that lack the prefix. */
    private static final Pattern UNPREFIXED = Pattern.compile(
            "znode\\.container\\..*|readonlymode\\.enabled|jute\\.maxbuffer|java\\.security\\.(auth\\.login|krb5)\\.conf(ig)?");

    /** The keys that ZooKeeper takes only from the file. Applications use such properties to configure their clients. */
    private static final Pattern FILE_ONLY = Pattern.compile(
            "server\\.\\d+|data(Log)?Dir|dynamicConfigFile|peerType|portUnification|(secureC|c)lientPort(Address)?|tickTime|(sync|init)Limit|m(in|ax)SessionTimeout");

    /** A usual key of a zoo.cfg, and what follows it up to the end of a path's part. */
    private static final Pattern NEXT_LINE = Pattern.compile("(" + FILE_ONLY.pattern()
            + "|(4lw|admin|audit|authProvider|autopurge|enforce\\.auth|kerberos|metricsProvider|quorum|ssl)\\.[\\w.]+"
            + "|(standalone|reconfig)Enabled|max(Client)?Cnxns|sslQuorum|quorumListenOnAllIPs|serverCnxnFactory"
            + "|sessionRequireClientSASLAuth|requireClientAuthScheme|snapCount|preAllocSize|jute\\.maxbuffer"
            + ")\\s*=[^/\\\\]*");

    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*", Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("[\"'\u2018\u201C](.*)[\"'\u2019\u201D]");

    /** One key. Its {@code name} is how the user wrote it. */
    record Setting(String key, String name, String raw) {
        /** Returns the value without a trailing comment and quotes. */
        String value() {
            String text = COMMENT.matcher(TextFiles.clean(raw)).replaceFirst("").strip();
            Matcher quoted = QUOTED.matcher(text);
            return quoted.matches() ? quoted.group(1).strip() : text;
        }

        /** Returns this setting as if the file had it without the prefix of the system properties. */
        Setting withoutPrefix() {
            return new Setting(WRITTEN_PREFIX.matcher(key).replaceFirst(""), name, raw);
        }

        /** Returns the distinct items of a list with commas. */
        List<String> items() {
            return Stream.of(value().split("[,\\s]+", -1))
                    .filter(item -> !item.isEmpty())
                    .distinct()
                    .toList();
        }

        boolean isFalse() {
            return value().matches("(?i)false|no|off|");
        }

        long number(long min, long max) {
            if (value().matches("[+-]?[0-9]{1,18}")) {
                long number = Long.parseLong(value());
                if (number >= min && number <= max) {
                    return number;
                }
            }
            throw invalid("use a whole number from " + min + " to " + max);
        }

        /** Returns a file to read. ZooKeeper takes a comment or quotes as part of the path, so such a file wins. */
        Path path() {
            return !raw.isBlank() && exists(raw.trim()) ? Path.of(raw.trim()) : plainPath();
        }

        /** Returns the existing paths that ZooKeeper, which reads Latin-1, could take the value for. */
        List<Path> literalPaths() {
            String text = raw.trim();
            return Stream.of(text, new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))
                    .filter(path -> !path.isEmpty() && exists(path))
                    .map(Path::of)
                    .toList();
        }

        /** Returns whether a path includes the next line of its file, and no existing folder has that name. */
        private static boolean swallowsLine(String path) {
            return NEXT_LINE.matcher(path).results().anyMatch(line -> !exists(path.substring(0, line.end())));
        }

        /** Returns the path without a comment and quotes. */
        Path plainPath() {
            try {
                if (value().isEmpty()) {
                    throw invalid("specify a path");
                } else if (swallowsLine(value())) {
                    throw invalid("if its line ends in a backslash, remove that, because it joins the next line to the"
                            + " path. If the name is intended, create it first");
                } else if (value().matches("~.*|.*(\\$[{A-Za-z]|\\{\\{|%\\w+%).*") && !exists(value())) {
                    throw invalid("variables and ~ are not expanded, so write the full path");
                } else if (value().chars().anyMatch(Character::isISOControl)) {
                    throw invalid("a backslash begins an escape, so write the path with forward slashes");
                }
                return Path.of(value());
            } catch (InvalidPathException e) {
                throw invalid("it is not a valid path here: " + e.getReason());
            }
        }

        private static boolean exists(String path) {
            try {
                return Files.exists(Path.of(path));
            } catch (InvalidPathException _) {
                return false;
            }
        }

        /** Returns the error for this value. It shows the value, so it is not for secrets. */
        CommandFailed invalid(String advice) {
            return ZooConfig.invalid(Terminal.escape(name) + " is \"" + Terminal.escape(value()) + "\"; " + advice);
        }
    }

    private final SortedMap<String, Setting> all = new TreeMap<>();
    private final Set<String> read = new HashSet<>();

    Settings(Properties file, Properties system) {
        for (String name : system.stringPropertyNames()) {
            boolean prefixed = name.startsWith(PREFIX);
            String key = prefixed ? name.substring(PREFIX.length()) : name;
            if (prefixed
                    ? !FILE_ONLY.matcher(key).matches()
                    : UNPREFIXED.matcher(key).matches()) {
                all.put(key, new Setting(key, "-D" + name, system.getProperty(name, "")));
            }
        }
        add(file);
        // ZooKeeper takes this limit only from the system property, so a forgotten line must not lower it.
        String limit = system.getProperty(Limits.REQUEST_KEY);
        if (limit != null) {
            all.put(Limits.REQUEST_KEY, new Setting(Limits.REQUEST_KEY, "-D" + Limits.REQUEST_KEY, limit));
        }
    }

    /** Adds the keys of a file. */
    void add(Properties file) {
        for (Map.Entry<Object, Object> entry : file.entrySet()) {
            String key = TextFiles.clean(entry.getKey().toString());
            all.put(key, new Setting(key, key, entry.getValue().toString()));
        }
    }

    /** Parses one of ZooKeeper's files. As there, a key's last value wins. */
    static Properties load(String what, Path file, List<String> warnings) {
        return parse(what, file, repeated -> warnings.add(repeated + "; the last value is used"));
    }

    /** Parses a file in the format of {@link Properties}, and describes each key with two values to {@code repeats}. */
    public static Properties parse(String what, Path file, Consumer<String> repeats) {
        // Properties would take a pasted space for a part of the key, and then miss a comment or the separator.
        String text = TextFiles.read(what, file)
                .replaceAll("(?m)^[\\h\\p{Cf}]++", "")
                .replaceAll("(?m)^([^\\h\\v=:]++)\\h++", "$1 ")
                .replace("\u001A", "");
        Properties properties = new Properties();
        try {
            new Properties() {
                private static final long serialVersionUID = 1;

                @Override
                public synchronized @Nullable Object put(Object key, Object value) {
                    Object before = properties.put(key, value);
                    if (before != null && !before.equals(value)) {
                        repeats.accept(file + " sets " + Terminal.escape(key) + " more than once");
                    }
                    return before;
                }
            }.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException _) {
            throw ZooConfig.invalid("Cannot read " + what + " " + file
                    + ": a backslash begins an invalid escape. Write paths with forward slashes");
        }
        return properties;
    }

    @Nullable
    Setting get(String key) {
        read.add(key);
        Setting setting = all.get(key);
        if (setting != null) {
            // A password has no comment.
            TextFiles.requireDecoded(setting.name(), key.matches("(?i).*password") ? setting.raw() : setting.value());
        }
        return setting;
    }

    /** Like {@link #get}, but an empty value is as good as none. */
    @Nullable
    Setting nonEmpty(String key) {
        Setting setting = get(key);
        return setting == null || setting.value().isEmpty() ? null : setting;
    }

    List<Setting> matching(String keys) {
        return select(each -> each.key().matches(keys));
    }

    /** Like {@link #matching}, for the keys of a feature that is off. They have no effect with the prefix either. */
    List<Setting> ignore(String keys) {
        return select(each -> each.withoutPrefix().key().matches(keys));
    }

    private List<Setting> select(Predicate<Setting> wanted) {
        List<Setting> found = all.values().stream().filter(wanted).toList();
        found.forEach(each -> get(each.key()));
        return found;
    }

    long number(String key, long min, long max, long absent) {
        Setting setting = get(key);
        return setting == null ? absent : setting.number(min, max);
    }

    boolean flag(String key, boolean absent) {
        Setting setting = get(key);
        if (setting == null) {
            return absent;
        }
        return switch (setting.value().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw setting.invalid("use true or false");
        };
    }

    /** Like a {@link #flag} that is off by default, and also for no, off or an empty value. */
    boolean isOn(String key) {
        Setting setting = get(key);
        return setting != null && !setting.isFalse() && flag(key, false);
    }

    List<Setting> unread() {
        return all.values().stream().filter(each -> !read.contains(each.key())).toList();
    }

    /** Returns the key that was asked for and differs from this one only in case, the prefix or a typo, or null. */
    @Nullable
    String intended(String key) {
        String typed = WRITTEN_PREFIX.matcher(key).replaceFirst("").toLowerCase(Locale.ROOT);
        return read.stream()
                .filter(known -> Typos.between(typed, known.toLowerCase(Locale.ROOT)) <= 1)
                .findFirst()
                .orElse(null);
    }
}
