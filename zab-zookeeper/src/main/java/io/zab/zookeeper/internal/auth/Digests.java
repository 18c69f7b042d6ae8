package io.zab.zookeeper.internal.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** Hash functions that every JDK provides. */
public final class Digests {
    private Digests() {}

    public static MessageDigest sha256() {
        return of("SHA-256");
    }

    /** Returns the {@code digest} identity for {@code user:password}. The scheme prescribes SHA-1. */
    public static String identityOf(String credentials) {
        int colon = credentials.indexOf(':');
        byte[] hash = of("SHA-1").digest(credentials.getBytes(StandardCharsets.UTF_8));
        return (colon < 0 ? credentials : credentials.substring(0, colon)) + ":"
                + Base64.getEncoder().encodeToString(hash);
    }

    private static MessageDigest of(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JDK lacks " + algorithm, e);
        }
    }
}
