package io.zab.server.zookeeper;

import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import io.zab.zookeeper.ZkServerBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings for the clients' logins, for ACLs and for the audit log. */
final class ClientSecurity {
    final JaasSection jaas;
    final @Nullable String superDigest;
    final List<String> superUsers = new ArrayList<>();
    final List<String> requiredSchemes;
    final boolean skipAcls;
    final boolean audit;
    final boolean allowFailedSasl;

    private final String nameRules;
    private final boolean removeHost;
    private final boolean removeRealm;

    ClientSecurity(Settings settings, List<String> warnings) {
        jaas = JaasSection.read(settings, warnings);
        Setting digest = settings.nonEmpty("DigestAuthenticationProvider.superDigest");
        superDigest = digest != null && isLiteral(digest, warnings) ? digest.value() : null;
        for (Setting user : settings.matching("superUser(\\..*)?|X509AuthenticationProvider\\.superUser")) {
            if (!user.value().isEmpty() && isLiteral(user, warnings)) {
                superUsers.add((user.key().startsWith("X509") ? "x509:" : "sasl:") + user.value());
            }
        }
        requiredSchemes = requiredSchemes(settings, jaas, warnings);
        skipAcls = isExactly(settings.get("skipACL"), "yes", warnings);
        Setting failed = settings.get("allowSaslFailedClients");
        allowFailedSasl = failed != null && settings.isOn(failed.key()) && isLiteral(failed, warnings);
        audit = settings.isOn("audit.enable");
        Setting rules = settings.get("security.auth_to_local");
        nameRules = rules == null ? "DEFAULT" : rules.value();
        removeHost = isExactly(settings.get("kerberos.removeHostFromPrincipal"), "true", warnings);
        removeRealm = isExactly(settings.get("kerberos.removeRealmFromPrincipal"), "true", warnings);
        // The JDK reads this one.
        var _ = settings.get("java.security.krb5.conf");
    }

    /** ZooKeeper takes quotes and comments for a part of the value, so such a setting grants nothing there. */
    private static boolean isLiteral(Setting grant, List<String> warnings) {
        boolean literal = grant.raw().trim().equals(grant.value());
        if (!literal) {
            warnings.add(
                    Terminal.escape(grant.name())
                            + " has no effect, as in ZooKeeper. Remove the quotes, comment or invisible characters from its value");
        }
        return literal;
    }

    /** A more lenient reading than ZooKeeper's would change who has access. */
    private static boolean isExactly(@Nullable Setting setting, String on, List<String> warnings) {
        if (setting == null || setting.isFalse()) {
            return false;
        }
        boolean exact = setting.raw().trim().equals(on);
        if (!exact) {
            warnings.add(setting.name() + " has no effect: as in ZooKeeper, its value must be exactly " + on);
        }
        return exact;
    }

    private static List<String> requiredSchemes(Settings settings, JaasSection jaas, List<String> warnings) {
        boolean saslRequired = settings.isOn("sessionRequireClientSASLAuth");
        boolean enforced = settings.isOn("enforce.auth.enabled");
        Setting listed = settings.nonEmpty("enforce.auth.schemes");
        List<String> schemes = saslRequired ? List.of("sasl") : List.of();
        if (enforced && !saslRequired) {
            if (listed == null || listed.items().isEmpty()) {
                throw ZooConfig.invalid("enforce.auth.enabled needs enforce.auth.schemes. Set it, such as to sasl");
            }
            schemes = listed.items();
        } else if (listed != null && !saslRequired && settings.get("enforce.auth.enabled") == null) {
            throw ZooConfig.invalid(
                    listed.name() + " requires no login by itself. Add enforce.auth.enabled=true, or remove the key");
        } else if (listed != null) {
            warnings.add(listed.name() + " has no effect "
                    + (saslRequired ? "beside sessionRequireClientSASLAuth" : "without enforce.auth.enabled=true"));
        }
        if (schemes.equals(List.of("sasl")) && jaas.users().isEmpty() && jaas.keytab() == null) {
            throw ZooConfig.invalid((saslRequired ? "sessionRequireClientSASLAuth" : "enforce.auth.schemes")
                    + " requires SASL, but no client could log in. Put users or a keytab into the Server section of"
                    + " the file in -Djava.security.auth.login.config");
        }
        return schemes;
    }

    void applyTo(ZkServerBuilder server) {
        if (audit) {
            AuditBridge.install();
        }
        server.skipAcls(skipAcls).allowFailedSasl(allowFailedSasl).auditLog(audit);
        ZooConfig.apply("superUser", () -> server.superUsers(superUsers));
        ZooConfig.apply("enforce.auth.schemes", () -> server.requireLogin(requiredSchemes));
        ZooConfig.apply("security.auth_to_local", () -> server.kerberosNames(nameRules, removeHost, removeRealm));
        ZooConfig.apply("java.security.auth.login.config", () -> {
            server.saslUsers(jaas.users());
            JaasSection.Keytab keytab = jaas.keytab();
            if (keytab != null) {
                server.kerberosKeytab(keytab.principal(), Path.of(keytab.file()));
            }
        });
        String digest = superDigest;
        if (digest != null) {
            ZooConfig.apply("DigestAuthenticationProvider.superDigest", () -> server.superDigest(digest));
        }
    }
}
