package io.zab.testkit.internal.fuzz;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/** Runs a {@link FuzzTarget} with a limit on memory. */
public final class Fuzzing {
    /** Covers fixed buffers. The largest is the 2 MiB that a link reserves for a message of an identified peer. */
    private static final long ALLOCATION_BASE_BYTES = 16 << 20;

    /** Covers error messages, which may quote a long input several times. */
    private static final long ALLOCATION_PER_INPUT_BYTE = 4096;

    private static final int[] EDGE_VALUES = {0, 1, -1, -64, -512, 65_536, Integer.MAX_VALUE, Integer.MIN_VALUE};
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Fuzzing() {}

    /** Runs one input, and throws {@link AssertionError} if it allocates too much. Returns the target's result. */
    public static boolean run(FuzzTarget target, byte[] input) throws IOException {
        long limit = ALLOCATION_BASE_BYTES + ALLOCATION_PER_INPUT_BYTE * input.length;
        long allocated = 0;
        // The first attempt may also pay for loading classes.
        for (int attempt = 0; attempt < 2; attempt++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            boolean accepted = target.parse(input.clone());
            allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (allocated <= limit) {
                return accepted;
            }
        }
        throw new AssertionError("An input of " + input.length + " bytes allocated " + allocated + " bytes");
    }

    /**
     * Runs the target on its seeds, which it must accept, and on {@code count} mutations of them. It must accept some
     * mutations and reject others; otherwise they do not get past its checksums, or it checks nothing.
     */
    public static void runMutations(FuzzTarget target, long randomSeed, int count) throws IOException {
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            if (!run(target, seeds.get(i))) {
                throw new AssertionError("The target rejected its own seed " + i);
            }
        }
        Random random = new Random(randomSeed);
        int accepted = 0;
        for (int i = 0; i < count; i++) {
            byte[] input = seeds.get(random.nextInt(seeds.size())).clone();
            for (int changes = 1 + random.nextInt(3); changes > 0 && input.length >= Integer.BYTES; changes--) {
                input = mutate(input, random);
            }
            try {
                accepted += run(target, input) ? 1 : 0;
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "Mutation " + i + " of random seed " + randomSeed + " failed with " + e + ". In Base64: "
                                + Base64.getEncoder().encodeToString(input),
                        e);
            }
        }
        if (accepted < count / 50 || accepted > count - count / 50) {
            throw new AssertionError("The target accepted " + accepted + " of " + count + " mutations");
        }
    }

    private static byte[] mutate(byte[] input, Random random) {
        int at = random.nextInt(input.length);
        switch (random.nextInt(8)) {
            case 0 -> {
                return Arrays.copyOf(input, at);
            }
            case 1 -> {
                // Repeats or removes the bytes between two positions.
                int from = random.nextInt(input.length);
                return ByteBuffer.allocate(at + input.length - from)
                        .put(input, 0, at)
                        .put(input, from, input.length - from)
                        .array();
            }
            case 2, 3 ->
                ByteBuffer.wrap(input)
                        .putInt(
                                Math.min(at, input.length - Integer.BYTES),
                                EDGE_VALUES[random.nextInt(EDGE_VALUES.length)]);
            case 4, 5 -> input[at] = (byte) (input[at] ^ 1 << random.nextInt(Byte.SIZE));
            default -> input[at] = (byte) random.nextInt(256);
        }
        return input;
    }
}
