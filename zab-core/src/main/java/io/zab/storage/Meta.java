package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Promise;

/**
 * The content of one slot of the {@code meta} file: the values that must change atomically.
 *
 * @param number the previous slot's number plus one
 * @param promise the accepted epoch
 * @param generation the current log generation; incremented by each truncation, snapshot install and tail rewrite
 * @param start the zxid after which this generation starts; older generations are valid only up to it
 * @param segment the start of this generation's newest segment, whose file must exist
 * @param base the snapshot from which this peer recovers, or {@link Zxid#NONE} if there is none
 * @param bound the zxid up to which the log is durable
 * @param committed the commit point known when the log was last truncated
 * @param spare the salt of the spare in which the log may continue, whose file must exist; 0 if there is none
 */
record Meta(
        long number,
        Promise promise,
        long generation,
        Zxid start,
        Zxid segment,
        Zxid base,
        Zxid bound,
        Zxid committed,
        long spare) {
    /** The first slot of a new directory. */
    static final Meta FIRST =
            new Meta(1, Promise.NONE, 1, Zxid.NONE, Zxid.NONE, Zxid.NONE, Zxid.NONE, Zxid.NONE, SegmentName.NO_SALT);

    Meta withPromise(Promise next, Zxid durable) {
        return new Meta(number + 1, next, generation, start, segment, base, durable, committed, spare);
    }

    /** Starts a new segment in this generation. */
    Meta withSegment(Zxid next, Zxid durable) {
        return new Meta(number + 1, promise, generation, start, next, base, durable, committed, spare);
    }

    /** Starts a new generation after {@code from}. */
    Meta withGeneration(Zxid from, Zxid durable) {
        return new Meta(number + 1, promise, generation + 1, from, from, base, durable, committed, spare);
    }

    /** Truncates the log after {@code to}. */
    Meta truncatedTo(Zxid to, Zxid known) {
        return new Meta(number + 1, promise, generation + 1, to, to, base, to, Zxid.max(committed, known), spare);
    }

    Meta withBase(Zxid snapshot, Zxid durable) {
        return new Meta(number + 1, promise, generation, start, segment, snapshot, durable, committed, spare);
    }

    /** Replaces the whole log with a snapshot. */
    Meta replacedBy(Zxid snapshot) {
        return new Meta(number + 1, promise, generation + 1, snapshot, snapshot, snapshot, snapshot, committed, spare);
    }

    Meta withBound(Zxid durable) {
        return new Meta(number + 1, promise, generation, start, segment, base, durable, committed, spare);
    }

    /** Returns the next slot, with the same content. */
    Meta next() {
        return withBound(bound);
    }

    Meta withoutSpare() {
        return next().naming(SegmentName.NO_SALT);
    }

    /** Returns this slot, with the same number, but naming another spare. */
    Meta naming(long salt) {
        return new Meta(number, promise, generation, start, segment, base, bound, committed, salt);
    }

    boolean differsOnlyInBound(Meta before) {
        return equals(before.withBound(bound));
    }
}
