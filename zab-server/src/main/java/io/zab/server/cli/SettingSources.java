package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.server.program.Command;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Merges a properties file, the environment and the flags; the later source wins.
 *
 * <p>The environment is read only on request. It may describe another node, such as that of the service in the same
 * container, and must not change what a command line of flags does.
 */
final class SettingSources {
    private static final Logger LOG = LoggerFactory.getLogger(SettingSources.class);
    private static final List<Key> TLS_FILES = List.of(Key.TLS_SHARED_KEY, Key.TLS_CERT, Key.TLS_KEY, Key.TLS_CA);

    @CommandLine.Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Read zab.* settings from this properties file, and then from the environment.")
    private @Nullable Path file;

    @CommandLine.Option(
            names = "--env",
            description = "Read settings from environment variables such as ZAB_MEMORY_BUDGET. Options override them.")
    private boolean environmentRequested;

    void requestEnvironment() {
        environmentRequested = true;
    }

    boolean isFlagsOnly() {
        return !environmentRequested && file == null;
    }

    /**
     * Returns the settings of {@code command}.
     *
     * @param foreignNames the names of the settings that come from elsewhere, such as zoo.cfg
     */
    Values read(Command command, Launcher launcher, Map<String, String> environment, Map<Key, String> foreignNames) {
        Values values = new Values(launcher);
        if (file != null) {
            values.read(load(command.nonEmpty("--config", file)));
        }
        if (isFlagsOnly()) {
            warnIgnored(
                    environment,
                    true,
                    "To use the environment, add --env"
                            + (launcher == Launcher.NODE ? ", or run start instead of node" : ""));
        } else {
            values.read(environment);
        }
        Map<Key, String> flags = flags(command);
        flags.forEach(values::set);
        if ("".equals(flags.get(Key.DYNAMIC_MEMBERSHIP)) && !values.flag(Key.OBSERVER, false)) {
            values.set(Key.DYNAMIC_MEMBERSHIP, "false");
        }
        if (TLS_FILES.stream().anyMatch(flags::containsKey)) {
            values.set(Key.TLS_ENABLED, "true");
        }
        for (Key key : List.of(Key.HTTP_CERT, Key.HTTP_TOKENS, Key.DATA_DIR)) {
            // An undefined variable in a manifest must not leave the API open, or select the default directory.
            if (values.textOrEmpty(key).isPresent() && !values.has(key)) {
                values.report(key + " is empty. Specify a path, or remove the setting");
            }
        }
        values.requireValid();
        // A property's name would be taken for a key of zoo.cfg.
        boolean besideZooCfg = launcher == Launcher.ZOOKEEPER && file == null;
        values.useNames(key -> foreignNames.getOrDefault(
                key,
                isFlagsOnly() || besideZooCfg && values.textOrEmpty(key).isEmpty() || flags.containsKey(key)
                        ? key.flagOrProperty()
                        : key.toString()));
        return values;
    }

    /** Lets the links be plaintext if no setting mentions a key. */
    static void defaultToPlaintext(Values values) {
        if (!values.has(Key.TLS_ENABLED)
                && TLS_FILES.stream().allMatch(key -> values.textOrEmpty(key).isEmpty())) {
            values.set(Key.TLS_ENABLED, "false");
            if (values.flag(Key.TLS_ALLOW_PLAINTEXT, false)) {
                values.report(
                        "--allow-plaintext needs --shared-key or --tls-cert. Without them, all links are plaintext");
            }
        }
    }

    private static Map<Key, String> flags(Command command) {
        Map<Key, String> flags = new EnumMap<>(Key.class);
        List<String> given = command.givenOptions();
        Stream.of(Key.values()).filter(key -> given.contains(key.flag())).forEach(key -> {
            Object value = command.optionValue(key.flag());
            if (value.toString().isBlank()) {
                throw command.misused(key.flag() + " is empty; specify a value");
            }
            // A switch that is turned off means the default, so --dynamic=false does not contradict --observer.
            flags.put(key, value.equals(false) && key != Key.HOLD_UPGRADES ? "" : value.toString());
        });
        // These flags take only a number of milliseconds.
        flags.replaceAll((key, text) -> key == Key.LEASE || key == Key.BOOTSTRAP_WAIT ? text + "ms" : text);
        String bind = flags.remove(Key.BIND_HOST);
        if (bind != null) {
            flags.remove(Key.BIND_PORT);
            BindOption.split(bind, flags, command);
        }
        return flags;
    }

    private static Map<String, String> load(Path file) {
        List<String> warnings = new ArrayList<>();
        Map<String, String> entries = new HashMap<>();
        Settings.load("the configuration", file, warnings)
                .forEach((name, value) -> entries.put(name.toString(), value.toString()));
        warnings.forEach(warning -> LOG.warn("{}", warning));
        warnIgnored(entries, false, "Write each setting of " + Terminal.escape(file) + " as zab.NAME=VALUE");
        return entries;
    }

    private static void warnIgnored(Map<String, String> source, boolean settings, String advice) {
        List<String> names = source.entrySet().stream()
                .filter(entry -> Values.isSetting(entry.getKey(), entry.getValue()) == settings)
                .map(entry -> Terminal.escape(entry.getKey()))
                .sorted()
                .toList();
        if (!names.isEmpty()) {
            LOG.warn("ignoring {}. {}", String.join(", ", names), advice);
        }
    }
}
