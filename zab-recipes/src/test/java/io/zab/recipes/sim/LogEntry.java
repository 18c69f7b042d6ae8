package io.zab.recipes.sim;

import io.zab.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** A committed record with its result, at the moment when the first process applies it. */
record LogEntry(long zxid, int proposer, byte[] bytes, Object result) {
    // The first byte of a record names its part of the state machine.
    static final int TICK = 0;
    static final int SESSIONS = 1;
    static final int LOCKS = 2;
    static final int QUEUES = 3;
    static final int BARRIERS = 8;
    static final int JOBS = 16;
    static final int UNLAUNCHED_RUNS = 48;

    boolean isFor(int part) {
        return bytes[0] == part;
    }

    /** Returns the command if the record is for this part; else null. */
    <C> C command(int part, Codec<C> codec) {
        return decode(bytes, part, codec);
    }

    static <C> C decode(byte[] record, int part, Codec<C> codec) {
        try {
            return record[0] == part ? codec.decode(Arrays.copyOfRange(record, 1, record.length)) : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
