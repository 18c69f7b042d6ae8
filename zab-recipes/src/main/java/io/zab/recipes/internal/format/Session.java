package io.zab.recipes.internal.format;

/** @param suspicion the zxid of the record that suspected it; 0 if it is not suspected */
public record Session(long id, int peer, long nonce, long leaseNanos, boolean fastRelease, long suspicion) {
    public boolean isSuspected() {
        return suspicion != 0;
    }

    public Session withSuspicion(long zxid) {
        return new Session(id, peer, nonce, leaseNanos, fastRelease, zxid);
    }
}
