package io.zab.recipes.internal.format;

import io.zab.Tag;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The messages between a client and a server. A released frame never changes; a later protocol version adds frames. */
public sealed interface Frame {
    /** The protocol version. A server refuses a client that speaks only an earlier one. */
    int PROTOCOL = 2;

    /** The most queries of a connection that are not answered. */
    int QUERIES_MAX = 256;

    int QUERY_BYTES_MAX = 32 << 10;
    int SUBSCRIPTIONS_MAX = 65_536;
    int SUBSCRIPTION_BYTES_MAX = 1 << 10;

    /** A client sends no further command while so much is not answered. Its server may ask for a smaller window. */
    int COMMAND_WINDOW_BYTES = 1 << 20;

    /** A server sends no further answer while so much is not confirmed, so that a renewal never waits long. */
    int ANSWER_WINDOW_BYTES = 256 << 10;

    // ---- From the client

    sealed interface FromClient extends Frame {}

    /**
     * @param protocol the newest version that the client speaks
     * @param standby whether the client already has a server, and opens this link for a later failover
     */
    @Tag(1)
    record Hello(
            int protocol, String token, Application application, String description, long leaseNanos, boolean standby)
            implements FromClient {}

    /** @param identity raised by a client that must start again under a new id */
    @Tag(2)
    record Attach(UUID secret, long identity, long generation) implements FromClient {}

    /** @param acknowledged the client knows the outcomes up to this number */
    @Tag(3)
    record Command(long number, long acknowledged, byte[] record) implements FromClient {}

    /** Carries a refutation past the commands. It has no reply, because the views show its effect. */
    @Tag(4)
    record Refute(byte[] record) implements FromClient {}

    /** Asks for a read barrier. With the number 0, it is only a sign of life. A standby link gets a new {@link Welcome}. */
    @Tag(5)
    record Barrier(long number) implements FromClient {}

    @Tag(6)
    record Ask(long number, boolean linearizable, Query query) implements FromClient {}

    @Tag(7)
    record Subscribe(long number, Query.Named query) implements FromClient {}

    @Tag(8)
    record Unsubscribe(long number) implements FromClient {}

    /** Confirms this many more bytes of answers. */
    @Tag(9)
    record Received(int bytes) implements FromClient {}

    // ---- From the server

    /** A frame that may only follow {@link Attached}. */
    sealed interface ToAttached extends Frame {}

    /** The token is valid, and the server has passed a read barrier. */
    @Tag(20)
    record Welcome(int protocol, String cluster, int server, long zxid, int payloadBytesMax, int commandWindowBytes)
            implements Frame {}

    /** Views that belong to the next {@link Attached} or {@link Update}. */
    @Tag(21)
    record Part(List<View> views) implements Frame {}

    /** Carries all of the client's views, and the fate of its earlier commands. */
    @Tag(22)
    record Attached(int client, long zxid, List<View> views, long applied, Map<Long, Result> results)
            implements Frame {}

    /**
     * Carries what one record changed.
     *
     * @param previous the zxid of the record before it
     * @param prefixes the numbers of the subscriptions under whose prefix it changed a key
     */
    @Tag(23)
    record Update(long previous, long zxid, List<View> views, List<Long> prefixes) implements ToAttached {}

    @Tag(24)
    record Reply(long number, Result result) implements ToAttached {}

    /** The server did not propose a command. */
    @Tag(25)
    record Rejected(long number, Rejection why, String message) implements ToAttached {}

    /** Completes all barriers up to this number. */
    @Tag(26)
    record Passed(long number, long zxid, int payloadBytesMax, int commandWindowBytes) implements ToAttached {}

    /** A page of the answer to a query or a subscription. The pages of different answers may interleave. */
    @Tag(27)
    record Answered(long number, long zxid, List<View> parts, boolean last) implements ToAttached {}

    /** The last frame of a link. */
    sealed interface End extends Frame {
        Reason reason();

        Obstacle obstacle();

        String message();
    }

    /** Ends a link whose hello the server has not accepted. */
    @Tag(28)
    record Bye(Reason reason, String message) implements End {
        @Override
        public Obstacle obstacle() {
            return Obstacle.OTHER;
        }
    }

    /** The version of the replicated state. It precedes {@link Attached}, and follows each rise. */
    @Tag(29)
    record Active(int version) implements Frame {}

    /** Ends a link whose hello the server has accepted. */
    @Tag(120)
    record Closing(Reason reason, Obstacle obstacle, String message) implements End {}

    /**
     * Why the server's newest version of the state is not active. It follows {@link Active}.
     *
     * @param held whether the version waits for an operator
     */
    @Tag(121)
    record Inactive(boolean held, String cause) implements Frame {}

    /**
     * The token's account has no memory for a query or a subscription. The client discards the pages that it has
     * of the answer, and may ask again.
     *
     * @param cause empty if it is that of the link's previous such frame
     */
    @Tag(122)
    record Declined(long number, String cause) implements ToAttached {}

    /** Why a server cannot serve a client. The constants' names are sent. */
    enum Obstacle {
        NO_QUORUM,
        HELD_UPGRADE,
        OTHER
    }

    /** The constants' names are sent. */
    enum Rejection {
        OVERLOADED,
        TOO_LARGE,
        STORAGE_LOW,
        OTHER
    }

    /** The constants' names are sent. */
    enum Reason {
        /** Another attempt may succeed. */
        UNAVAILABLE,
        /** The token or the settings must change. */
        REFUSED,
        /** The client may attach only under a new id. */
        NEW_IDENTITY,
        /** The client broke the protocol. */
        MALFORMED
    }
}
