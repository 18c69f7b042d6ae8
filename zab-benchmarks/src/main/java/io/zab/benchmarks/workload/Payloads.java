package io.zab.benchmarks.workload;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/** Numbered values. The rest of each value is random, so that it does not compress. */
final class Payloads {
    private final byte[] template;

    Payloads(int bytes) {
        template = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(template);
    }

    byte[] numbered(long number) {
        return ByteBuffer.wrap(template.clone()).putLong(number).array();
    }

    /** Returns the number of a value, after checking its other bytes. */
    long numberOf(byte[] value) {
        if (value.length != template.length
                || !Arrays.equals(value, Long.BYTES, value.length, template, Long.BYTES, template.length)) {
            throw new IllegalStateException("A value of " + value.length + " bytes is not one that was written");
        }
        return ByteBuffer.wrap(value).getLong();
    }
}
