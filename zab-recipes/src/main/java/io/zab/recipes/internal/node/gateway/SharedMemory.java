package io.zab.recipes.internal.node.gateway;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Divides a part of a server's heap among tokens. A token may hold as much as it leaves free, so one token gets at most
 * half, and the largest users are refused first.
 */
final class SharedMemory {
    private final long limit;
    private final Map<Rights, Long> byToken = new LinkedHashMap<>();
    private long total;

    SharedMemory(long limit) {
        this.limit = limit;
    }

    long limitPerToken() {
        return limit / 2;
    }

    boolean tryReserve(Rights token, int bytes) {
        if (bytes == 0) {
            return true;
        }
        long own = byToken.getOrDefault(token, 0L) + bytes;
        if (own > limit - total - bytes) {
            return false;
        }
        byToken.put(token, own);
        total += bytes;
        return true;
    }

    void release(Rights token, long bytes) {
        if (bytes > 0) {
            total -= bytes;
            byToken.computeIfPresent(token, (any, own) -> own == bytes ? null : own - bytes);
        }
    }
}
