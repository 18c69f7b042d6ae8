package io.zab.transport.netty;

import io.zab.PeerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which one peer may listen: a configured one, a learned one, both or neither. Connection attempts
 * alternate between them. Confined to the event loop.
 */
final class PeerAddresses {
    private final @Nullable PeerAddress configured;

    /** Never equal to the configured address. */
    private @Nullable PeerAddress learned;

    private boolean learnedIsNext;
    private int attempts;
    private boolean configuredRefused;
    private boolean learnedRefused;

    /**
     * The target of one connection attempt.
     *
     * @param round counts the attempts at this address, to choose among the IP addresses of its host
     */
    record Attempt(PeerAddress address, int round) {}

    PeerAddresses(@Nullable PeerAddress configured) {
        this.configured = configured;
    }

    boolean isConfigured() {
        return configured != null;
    }

    boolean isConfigured(PeerAddress address) {
        return address.equals(configured);
    }

    @Nullable
    PeerAddress configured() {
        return configured;
    }

    /** Returns the learned address, or else the configured one, or null. */
    @Nullable
    PeerAddress newest() {
        return learned == null ? configured : learned;
    }

    boolean contains(PeerAddress address) {
        return address.equals(configured) || address.equals(learned);
    }

    private boolean isLearned() {
        return learned != null;
    }

    boolean isKnown() {
        return isConfigured() || isLearned();
    }

    /** Returns whether the peer is listed, or may still listen where it announced. */
    boolean mayListen() {
        return isConfigured() || (isLearned() && !learnedRefused);
    }

    /** Records the address that the peer announced, and returns whether that changes where to connect. */
    boolean learn(PeerAddress announced) {
        if (announced.equals(newest())) {
            return false;
        }
        learned = announced.equals(configured) ? null : announced;
        learnedIsNext = true;
        learnedRefused = false;
        return true;
    }

    void forgetLearned() {
        learned = null;
    }

    /** Returns the target of the next attempt, or null if no address is known. */
    @Nullable
    Attempt next() {
        PeerAddress address = configured == null || (learned != null && learnedIsNext) ? learned : configured;
        if (address == null) {
            return null;
        }
        learnedIsNext = !address.equals(learned);
        int round = isConfigured() && isLearned() ? attempts / 2 : attempts;
        attempts = Math.max(0, attempts + 1);
        return new Attempt(address, round);
    }

    /**
     * Records that nothing listens at {@code address}. Returns whether that is true of every known address, because a
     * refusal at a stale one does not show that the peer is down.
     */
    boolean onRefused(PeerAddress address) {
        configuredRefused |= address.equals(configured);
        learnedRefused |= address.equals(learned);
        return (configured == null || configuredRefused) && (learned == null || learnedRefused);
    }

    /** Forgets the failed attempts. If this side made the connection, the next attempt uses the same address. */
    void onLinkUp(@Nullable PeerAddress dialled) {
        learnedIsNext = dialled == null || dialled.equals(learned);
        attempts = 0;
        configuredRefused = false;
        learnedRefused = false;
    }
}
