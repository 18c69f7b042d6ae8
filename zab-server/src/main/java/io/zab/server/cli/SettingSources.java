package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.server.program.Command;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Merges a properties file, the environment and the flags; the later source wins.
 *
 * <p>The environment is read only on request, because it may describe another node, such as that of the service in the
 * same container. Without the request, a setting in it is refused.
 */
final class SettingSources {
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
        Map<Key, String> flags = flags(command);
        if (file != null) {
            values.readOwnFile(load(command.nonEmpty("--config", file), values));
        }
        if (isFlagsOnly()) {
            refuseVariables(environment, flags.keySet(), values);
        } else {
            values.read(environment);
        }
        refuseSystemProperties(values);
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

    private static Map<String, String> load(Path file, Values values) {
        Map<String, String> entries = new HashMap<>();
        Settings.parse("the configuration", file, repeated -> values.report(repeated + ". Keep one of the lines"))
                .forEach((name, value) -> entries.put(name.toString(), value.toString()));
        return entries;
    }

    /** A variable that is empty, or that a flag overrides, would change nothing. */
    private static void refuseVariables(Map<String, String> environment, Set<Key> flags, Values values) {
        List<String> names = environment.entrySet().stream()
                .filter(entry -> Values.isSetting(entry.getKey(), entry.getValue()))
                .filter(entry -> !entry.getValue().isBlank() && !flags.contains(Key.named(entry.getKey())))
                .map(entry -> Terminal.escape(entry.getKey()))
                .sorted()
                .toList();
        if (!names.isEmpty()) {
            values.report("The environment has " + String.join(", ", names) + ", but this command reads only flags."
                    + " Add --env to apply the variables, or unset them if they are meant for another program");
        }
    }

    private static void refuseSystemProperties(Values values) {
        for (String name : System.getProperties().stringPropertyNames()) {
            if (Key.named(name) != null) {
                values.report("-D" + name + " is a system property, which the server does not read."
                        + " Move it to the file of --config, a variable or a flag");
            }
        }
    }
}
