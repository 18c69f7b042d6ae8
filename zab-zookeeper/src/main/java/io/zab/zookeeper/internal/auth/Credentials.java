package io.zab.zookeeper.internal.auth;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The secrets that a node checks logins against.
 *
 * @param superDigest the {@code digest} identity that passes every check, or null
 * @param saslPasswords the passwords of the SASL users; empty if SASL is off
 */
public record Credentials(@Nullable String superDigest, Map<String, String> saslPasswords) {
    public static final Credentials NONE = new Credentials(null, Map.of());

    @Override
    public String toString() {
        return "Credentials[" + saslPasswords.size() + " SASL users]";
    }
}
