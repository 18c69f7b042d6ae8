package io.zab.server.zookeeper;

import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/** The server's section of the JAAS file: the passwords of DIGEST-MD5 by user name, or a keytab for Kerberos. */
record JaasSection(Map<String, String> users, @Nullable Keytab keytab) {
    record Keytab(String principal, String file) {}

    private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";
    private static final String USER = "user_";

    /** ZooKeeper takes the users from any module, and many guides name Kafka's. */
    private static final List<String> MODULES = List.of(
            "org.apache.zookeeper.server.auth.DigestLoginModule",
            "org.apache.kafka.common.security.plain.PlainLoginModule");

    /** The result is empty without a file, or if that has no section for the server. */
    static JaasSection read(Settings settings, List<String> warnings) {
        Setting location = settings.nonEmpty("java.security.auth.login.config");
        Setting named = settings.nonEmpty("sasl.serverconfig");
        Setting superPassword = settings.get("SASLAuthenticationProvider.superPassword");
        String section = named == null ? "Server" : named.value();
        AppConfigurationEntry[] entries = location == null ? null : section(location, section);
        if (entries == null && named != null) {
            throw named.invalid("there is no such section in a JAAS file. Check -Djava.security.auth.login.config");
        }
        Map<String, String> users = new HashMap<>();
        Keytab keytab = null;
        for (AppConfigurationEntry entry : entries == null ? new AppConfigurationEntry[0] : entries) {
            if (entry.getLoginModuleName().equals(KERBEROS)) {
                keytab = keytab == null ? keytab(entry.getOptions()) : keytab;
            } else if (!MODULES.contains(entry.getLoginModuleName())) {
                throw ZooConfig.invalid("The section " + Terminal.escape(section)
                        + " of java.security.auth.login.config uses " + Terminal.escape(entry.getLoginModuleName())
                        + ", but zab supports no custom modules. Use " + MODULES.getFirst() + " or " + KERBEROS);
            }
            entry.getOptions().forEach((option, password) -> {
                TextFiles.requireDecoded("The JAAS option " + option, option + password);
                if (option.startsWith(USER)) {
                    users.put(option.substring(USER.length()), String.valueOf(password));
                }
            });
        }
        if (keytab != null) {
            if (!users.isEmpty() || superPassword != null) {
                warnings.add("as in ZooKeeper, SASL passwords have no effect beside Kerberos");
            }
            return new JaasSection(Map.of(), keytab);
        }
        if (superPassword != null && users.replace("super", superPassword.raw().trim()) == null) {
            throw ZooConfig.invalid(
                    superPassword.name() + " needs the entry user_super in the JAAS file. Add it, or remove the key");
        }
        if (entries != null && users.isEmpty()) {
            warnings.add(
                    "the JAAS section " + Terminal.escape(section) + " has no user_NAME, so every SASL login fails");
        }
        return new JaasSection(users, null);
    }

    private static Keytab keytab(Map<String, ?> options) {
        if (options.get("principal") instanceof String principal && options.get("keyTab") instanceof String file) {
            return new Keytab(principal, file.replaceFirst("(?i)^file:", ""));
        }
        throw ZooConfig.invalid(
                "The Krb5LoginModule in java.security.auth.login.config needs the options keyTab and principal. Set both");
    }

    @Override
    public String toString() {
        return "JaasSection[" + users.size() + " users]";
    }

    private static AppConfigurationEntry @Nullable [] section(Setting location, String name) {
        Path file = file(location);
        // The JDK reads only UTF-8, and finds no section in UTF-16.
        boolean mentioned = Pattern.compile("(?m)^[\\h\"]*" + Pattern.quote(name) + "[\\s\"]*\\{")
                .matcher(TextFiles.read("the JAAS file", file))
                .find();
        try {
            Configuration jaas = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
            AppConfigurationEntry[] entries = jaas.getAppConfigurationEntry(name);
            // The JDK takes a byte order mark for a part of the first name.
            entries = entries != null ? entries : jaas.getAppConfigurationEntry("\uFEFF" + name);
            if (entries == null && mentioned) {
                throw location.invalid(
                        "its section " + name + " is empty or unreadable. Add the users, and save it as UTF-8");
            }
            return entries;
        } catch (GeneralSecurityException | SecurityException e) {
            // The JDK's message quotes the text at the error, which may be a password.
            Matcher line = Pattern.compile("Line (\\d+)").matcher(String.valueOf(e.getCause()));
            throw location.invalid("that file has a syntax error" + (line.find() ? " near line " + line.group(1) : "")
                    + ". Save it as UTF-8, quote the passwords, and end each module and each section with a semicolon");
        }
    }

    /** The JDK also accepts a URL, and a leading equals sign. */
    private static Path file(Setting location) {
        String text = location.raw().replaceFirst("^=", "");
        try {
            return text.startsWith("file:/")
                    ? Path.of(URI.create(text.replace(" ", "%20")))
                    : new Setting(location.key(), location.name(), text.replaceFirst("^file:", "")).path();
        } catch (IllegalArgumentException _) {
            throw location.invalid("use the path of a local file");
        }
    }
}
