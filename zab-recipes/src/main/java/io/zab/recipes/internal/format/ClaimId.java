package io.zab.recipes.internal.format;

import io.zab.Codec;

/**
 * Identifies a <em>claim</em>: something that a session holds or waits for, and that ends with the session. Lock
 * requests, takes, barrier arrivals and workers are claims.
 *
 * @param session the session's id
 * @param request the number that the session's process gave the request
 */
public record ClaimId(long session, long request) implements Comparable<ClaimId> {
    public static final ClaimId NONE = new ClaimId(0, 0);
    public static final Codec<ClaimId> CODEC = Codec.records(ClaimId.class);

    public boolean isNone() {
        return session == 0;
    }

    @Override
    public int compareTo(ClaimId other) {
        int order = Long.compare(session, other.session);
        return order != 0 ? order : Long.compare(request, other.request);
    }
}
