package io.zab.transport.netty.keys;

import java.security.PrivateKey;
import java.security.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * Checks that two keys are a pair, and remembers the last pair. The check takes milliseconds, and every node of a
 * transport repeats it at each poll of the key files. Thread-safe.
 */
final class KeyPairCheck {
    private record Pair(String keyFileDigest, PublicKey publicKey) {}

    private volatile @Nullable Pair last;

    /** Returns whether {@code key}, which was read from {@code file}, belongs to {@code publicKey}. */
    boolean matches(PrivateKey key, KeyFile file, PublicKey publicKey) {
        Pair pair = new Pair(file.digest(), publicKey);
        if (!pair.equals(last) && !PrivateKeys.matches(key, publicKey)) {
            return false;
        }
        last = pair;
        return true;
    }
}
