package io.zab.http.internal.http;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a request may reach the routes. It runs before the body is read or any memory is reserved. */
@FunctionalInterface
public interface Gate {
    /** Admits every request. */
    Gate OPEN = (_, _) -> Decision.ADMITTED;

    /**
     * The result of a check.
     *
     * @param rejection the response, or null if the request is admitted
     * @param token the token that the client has proved to have, or null
     */
    record Decision(@Nullable Response rejection, @Nullable Token token) {
        public static final Decision ADMITTED = new Decision(null, null);

        public static Decision rejected(Response rejection) {
            return new Decision(rejection, null);
        }
    }

    /**
     * The rights of a token.
     *
     * @param fingerprint identifies the token in logs
     * @param records its rights for records, such as {@code metering:read} or {@code *:write}
     */
    record Token(String fingerprint, boolean reads, boolean writes, boolean administers, Set<String> records) {
        public Token(String fingerprint, boolean reads, boolean writes, boolean administers) {
            this(fingerprint, reads, writes, administers, Set.of());
        }

        /** @param record matters only to the rights for a record */
        public boolean meets(Need need, String record) {
            return switch (need) {
                case NOTHING -> true;
                case READ -> reads;
                case WRITE -> writes;
                case ADMIN -> administers;
                case READ_OR_ADMIN -> reads || administers;
                case READ_AND_WRITE -> reads && writes;
                case RECORD_NAMES -> reads || administers || !records.isEmpty();
                case RECORD_READ -> mayRead(record);
                case RECORD_WRITE -> mayWrite(record);
            };
        }

        public boolean mayRead(String record) {
            return records.contains(record + ":read") || records.contains("*:read");
        }

        public boolean mayWrite(String record) {
            return records.contains(record + ":write") || records.contains("*:write");
        }

        /** Returns whether it may see a record's names and sizes. */
        public boolean mayList(String record) {
            return reads || administers || mayRead(record) || mayWrite(record);
        }
    }

    /** Checks a request that has no body yet against the served routes, without blocking. */
    Decision check(Request request, List<Route> table);
}
