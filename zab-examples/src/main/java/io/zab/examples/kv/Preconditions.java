package io.zab.examples.kv;

import io.zab.Zxid;

/** Parses a write's condition from its headers: {@code If-Match: 3:12}, {@code If-None-Match: *} or neither. */
final class Preconditions {
    private Preconditions() {}

    /**
     * Returns the request's condition.
     *
     * @throws IllegalArgumentException if the headers specify an unsupported condition
     */
    static Condition of(KvRequest request) {
        String ifMatch = request.ifMatch();
        String ifNoneMatch = request.ifNoneMatch();
        if (ifMatch != null && ifNoneMatch != null) {
            throw new IllegalArgumentException("If-Match and If-None-Match cannot be combined; send one of them");
        }
        if (ifNoneMatch != null) {
            if (!ifNoneMatch.trim().equals("*")) {
                throw new IllegalArgumentException("If-None-Match is \"" + ifNoneMatch + "\"; only * is supported");
            }
            return new Condition.Absent();
        }
        return ifMatch == null ? new Condition.Always() : new Condition.ChangedAt(zxid(ifMatch.trim()));
    }

    private static Zxid zxid(String text) {
        boolean quoted = text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"");
        Zxid zxid = Zxid.parse(quoted ? text.substring(1, text.length() - 1) : text);
        if (zxid.counter() == 0) {
            throw new IllegalArgumentException(
                    "If-Match is " + zxid + ", but the counter of a write's zxid is never 0");
        }
        return zxid;
    }
}
