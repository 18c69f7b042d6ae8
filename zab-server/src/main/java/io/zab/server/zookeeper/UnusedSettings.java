package io.zab.server.zookeeper;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides about the settings that zab does not read. A mistake or a protection is refused; tuning is reported. */
final class UnusedSettings {
    /** The keys that match are refused with the advice, unless their value is harmless. */
    private record Rule(Pattern keys, Predicate<Setting> harmless, String advice) {}

    private static final Predicate<Setting> OFF = Setting::isFalse;
    private static final Predicate<Setting> NEVER = _ -> false;

    /** Several distributions of ZooKeeper write this key, although no release reads it. */
    private static final String WITHOUT_EFFECT = "requireClientAuthScheme";

    private static final Pattern LOOKS_LIKE_SECURITY = Pattern.compile(
            "(?i)auth|sasl|ssl|tls|acl|secur|passw|secret|cert|keystore|truststore|keytab|kerberos|jaas|digest|crypt|cipher"
                    + "|fips|x509|principal|super|login|allow|deny|whitelist");

    /** They cover the security keys of ZooKeeper 3.10 that zab does not read. The first rule that matches decides. */
    private static final List<Rule> RULES = List.of(
            // These only look like security, or configure a client in the same JVM.
            ignored(
                    "digest\\.enabled|jaasLoginRenew|netty\\.server\\..*|sslQuorumReloadCertFiles|client\\.certReload"
                            + "|test\\..*|enableEagerACLCheck|sasl\\.client.*|client\\.secure|server\\.(principal|realm)"
                            + "|ssl\\.(hostnameVerification|allowReverseDnsLookup|handshakeDetectionTimeoutMillis)"
                            + "|quorum\\.auth\\.(learner|server)\\.(saslL|l)oginContext|metricsProvider\\.(className|httpHost|httpPort)"),
            rule(
                    "authProvider\\..*",
                    is("org\\.apache\\.zookeeper\\.server\\.auth\\.(SASL|X509|IP|Digest)AuthenticationProvider"),
                    "zab has only ZooKeeper's SASL, X509, IP and digest providers"),
            rule("ssl\\.authProvider", is("x509|"), "a TLS client always gets an x509 identity"),
            rule("DigestAuthenticationProvider\\.enabled", is("true"), "the digest scheme is always on"),
            rule("DigestAuthenticationProvider\\.digestAlg", is("SHA-?1"), "digests always use SHA-1"),
            // zab needs no Kerberos ticket of its own, and TLS replaces SASL between nodes.
            ignored("requireKerberosConfig|kerberos\\.(canonicalizeHostNames|minReLoginTimeMs|shutdownTimeoutMs)"
                    + "|quorum\\.auth\\.kerberos\\.servicePrincipal|IPAuthenticationProvider\\.usexforwardedfor"),
            rule("letAnySaslUserDoX", is(""), "a sasl entry of an ACL names one user"),
            rule("ensembleAuthName", is(""), "zab lacks the scheme ensemble"),
            rule("metricsProvider\\.(ssl\\..*|httpsPort)", OFF, "serve the metrics with --http and --http-cert"),
            rule("ssl\\.(quorum\\.)?(crl|ocsp)", OFF, "zab does not check whether a certificate is revoked"),
            rule("ssl\\.clientHostnameVerification", OFF, "zab does not compare a client's certificate with its host"),
            rule("ssl\\.(quorum\\.)?context\\.supplier\\.class", is(""), "zab loads no custom code. Use key stores"),
            rule(
                    QuorumSecurity.ONE_WAY_STORES,
                    is(""),
                    "a node has one key and one trust store for both directions."
                            + " Use ssl.quorum.keyStore.* and ssl.quorum.trustStore.*"),
            // As a system property, it configures a client in the same JVM.
            rule(
                    "ssl\\.client\\.keyStore\\.(location|password|passwordPath|type)",
                    is("").or(setting -> setting.name().startsWith("-D")),
                    "only ZooKeeper's client presents this key. The server presents ssl.keyStore.*"),
            ignored("ssl\\.(quorum\\.)?(sslProvider|handshakeDetectionTimeoutMillis)"),
            rule(
                    "admin\\.(forceHttps|needClientAuth|portUnification)",
                    OFF,
                    "the admin port has no TLS. Secure --http with --http-cert and --http-tokens"),
            rule(
                    "db\\.autocreate",
                    is("true"),
                    "zab creates its folder. To keep an empty node from starting a cluster, use --join-only"),
            rule(
                    "audit\\.impl\\.class",
                    is("org\\.apache\\.zookeeper\\.audit\\.(Slf4j|Log4j)AuditLogger|"),
                    "zab loads no custom code. Add an appender to the logger io.zab.audit.zookeeper"),
            rule("(group|weight)\\b.*|oraclePath", NEVER, "a quorum is always a majority of the voters"),
            rule("server[\\W_]*\\d+|server(\\..*)?", NEVER, "write each server as server.N=host:port:port"),
            // A misspelling would make each server run alone, and grant the same locks.
            rule("(zookeeper\\.)?dynamicConfigFile", NEVER, "the key is spelled dynamicConfigFile"));

    private UnusedSettings() {}

    private static Rule rule(String keys, Predicate<Setting> harmless, String advice) {
        return new Rule(Pattern.compile(keys, Pattern.CASE_INSENSITIVE | Pattern.DOTALL), harmless, advice);
    }

    private static Rule ignored(String keys) {
        return rule(keys, _ -> true, "");
    }

    private static Predicate<Setting> is(String values) {
        return setting -> setting.value().matches("(?i)" + values);
    }

    /** Throws with every refused setting, or returns the names of the ignored ones. It shows no value. */
    static List<String> check(Settings settings, List<String> warnings) {
        List<String> refused = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        for (Setting setting : settings.unread()) {
            String name = Terminal.escape(setting.name());
            TextFiles.requireDecoded(setting.name(), setting.key());
            String objection = objection(setting, settings);
            if (objection != null) {
                objection = objection(setting.withoutPrefix(), settings);
            }
            if (objection != null) {
                refused.add("  " + name + ": " + objection);
            } else if (setting.key().endsWith(WITHOUT_EFFECT)) {
                warnings.add(name + " has no effect in ZooKeeper 3.10 or in zab."
                        + " To require a login, set sessionRequireClientSASLAuth=true");
            } else {
                ignored.add(name);
            }
        }
        if (!refused.isEmpty()) {
            throw ZooConfig.invalid(String.format(
                    "These settings are not supported, and ignoring them would be unsafe. Remove or change them:%n%s",
                    String.join(System.lineSeparator(), refused)));
        }
        return ignored;
    }

    /** Returns why the setting cannot be ignored, or null. */
    private static @Nullable String objection(Setting setting, Settings settings) {
        String key = setting.key();
        Rule rule = RULES.stream()
                .filter(each -> each.keys().matcher(key).matches())
                .findFirst()
                .orElse(null);
        if (rule != null && !rule.harmless().test(setting)) {
            return rule.advice();
        }
        String intended = settings.intended(key);
        if (intended != null) {
            return "the key is spelled " + intended;
        }
        boolean prefixed = Values.isSetting(key, "");
        Key own = Key.named(prefixed ? key : "zab." + key);
        if (prefixed || own != null && own.launchers().contains(Launcher.ZOOKEEPER)) {
            return "zoo.cfg cannot hold zab's own settings. Use a flag or --config, or with zkServer.sh, set "
                    + (own == null ? Terminal.escape(key) : own.toString())
                            .toUpperCase(Locale.ROOT)
                            .replaceAll("[.-]", "_")
                    + " in zookeeper-env.sh";
        }
        return rule == null
                        && !key.endsWith(WITHOUT_EFFECT)
                        && LOOKS_LIKE_SECURITY.matcher(key).find()
                ? "ZooKeeper 3.10 has no such key, so it protects nothing. Check its spelling"
                : null;
    }
}
