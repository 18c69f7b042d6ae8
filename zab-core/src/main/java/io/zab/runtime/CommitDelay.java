package io.zab.runtime;

import io.zab.PeerId;
import io.zab.message.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Briefly holds back a leader's message that only lets a follower commit, if a batch is about to carry the commit point
 * anyway. That is so while the leader's callers write again as soon as a write completes. The message is a commit point
 * or an {@code Ack} (rule E1). It would wake two threads on every follower just when the next write needs the processor.
 *
 * <p>A pause between two writes ends the delaying, and so does a request of the follower. To the protocol, a delayed
 * message looks like a slow network: messages keep their order, and only one that the next includes is dropped.
 *
 * <p>Confined to the protocol thread.
 */
final class CommitDelay {
    static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Delaying starts after this many commits in a row that a batch has followed within the delay. */
    static final int STREAK = 32;

    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final long FORGET_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    interface Sender {
        void send(PeerId to, long link, Message message);
    }

    private static final class Stream {
        final PeerId to;
        long link;
        long session;
        long credit;
        long latestNanos;
        int streak;

        /** Whether the latest message had no batch, and when the first of such messages came. */
        boolean awaitsBatch;

        long commitNanos;

        @Nullable
        Message held;

        Stream(PeerId to) {
            this.to = to;
        }
    }

    private final Sender sender;
    private final Map<PeerId, Stream> streams = new HashMap<>();
    private long now;
    private long sleepNanosMax = NO_LIMIT;
    private boolean sleepsShort;

    CommitDelay(Sender sender) {
        this.sender = sender;
    }

    void beginRound(long nowNanos) {
        now = nowNanos;
    }

    void send(PeerId to, long link, Message message) {
        Stream stream = streams.get(to);
        if (message instanceof Message.Records records) {
            if (stream == null) {
                stream = new Stream(to);
                streams.put(to, stream);
            }
            sendRecords(stream, link, records);
            return;
        }
        if (stream != null) {
            release(stream);
            if (message instanceof Message.Ack && link == stream.link) {
                sendOrHold(stream, message);
                return;
            }
        }
        sender.send(to, link, message);
    }

    private void sendRecords(Stream stream, long link, Message.Records records) {
        // The credit grows when the leader takes a request of this follower, which then waits for the commit.
        if (link != stream.link || records.session() != stream.session || records.credit() != stream.credit) {
            release(stream);
            stream.link = link;
            stream.session = records.session();
            stream.credit = records.credit();
            stream.streak = 0;
        }
        stream.latestNanos = now;
        if (stream.held instanceof Message.Ack ack && ack.durable().isAfter(records.commit())) {
            release(stream);
        }
        stream.held = null;
        if (records.batch() == null) {
            sendOrHold(stream, records);
        } else {
            onBatch(stream);
            sender.send(stream.to, link, records);
        }
    }

    private void sendOrHold(Stream stream, Message message) {
        if (!stream.awaitsBatch) {
            stream.awaitsBatch = true;
            stream.commitNanos = now;
        }
        if (stream.streak >= STREAK && sleepsShort) {
            stream.held = message;
        } else {
            sender.send(stream.to, stream.link, message);
        }
    }

    private void onBatch(Stream stream) {
        if (stream.awaitsBatch) {
            stream.awaitsBatch = false;
            boolean inTime = now - stream.commitNanos < DELAY_NANOS;
            stream.streak = inTime ? Math.min(STREAK, stream.streak + 1) : 0;
        }
    }

    private void release(Stream stream) {
        Message held = stream.held;
        if (held != null) {
            stream.held = null;
            sender.send(stream.to, stream.link, held);
        }
    }

    /** Sends the messages that no batch has replaced in time. */
    void endRound() {
        long sleep = NO_LIMIT;
        for (var each = streams.values().iterator(); each.hasNext(); ) {
            Stream stream = each.next();
            long left = stream.awaitsBatch ? stream.commitNanos + DELAY_NANOS - now : DELAY_NANOS;
            if (left <= 0) {
                release(stream);
            }
            if (left <= 0 || now - stream.latestNanos >= FORGET_NANOS) {
                each.remove();
            } else if (stream.streak >= STREAK) {
                sleep = Math.min(sleep, left);
            }
        }
        sleepNanosMax = sleep;
    }

    /** Sends all held messages, because no further round will run. */
    void releaseAll() {
        streams.values().forEach(this::release);
    }

    /** Returns how long the protocol thread may sleep. Nothing is held back until it has agreed to a short sleep. */
    long limitWait(long nanos) {
        sleepsShort = sleepNanosMax != NO_LIMIT;
        return Math.min(nanos, sleepNanosMax);
    }
}
