package io.zab.testkit.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SimContentTest {
    /** A content and a plain array that mirrors it. */
    private static final class Both {
        private final SimContent content;
        private byte[] plain;

        Both(SimContent content, byte[] plain) {
            this.content = content;
            this.plain = plain;
        }

        void write(int position, byte[] bytes, int offset, int length) {
            plain = Arrays.copyOf(plain, Math.max(plain.length, position + length));
            System.arraycopy(bytes, offset, plain, position, length);
            content.write(position, bytes, offset, length);
        }

        void resize(int size) {
            plain = Arrays.copyOf(plain, size);
            content.resize(size);
        }

        void readsTheSame(int position, int length) {
            ByteBuffer into = ByteBuffer.allocate(length);
            Arrays.fill(into.array(), (byte) -1);
            int from = Math.min(position, plain.length);
            int count = Math.min(length, plain.length - from);

            assertThat(content.read(position, into)).isEqualTo(count);
            assertThat(into.flip()).isEqualTo(ByteBuffer.wrap(plain, from, count));
        }
    }

    @Test
    void copiesAreIndependent() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Both> all = new ArrayList<>(List.of(new Both(new SimContent(), new byte[0])));
            for (int step = 0; step < 40; step++) {
                Both one = all.get(random.nextInt(all.size()));
                switch (random.nextInt(5)) {
                    case 0 -> all.add(new Both(one.content.copy(), one.plain));
                    case 1 -> one.resize(place(random, 30));
                    default -> {
                        byte[] bytes = new byte[place(random, 3)];
                        random.nextBytes(bytes);
                        boolean torn = random.nextBoolean();
                        int offset = torn ? random.nextInt(bytes.length + 1) : 0;
                        int length = torn ? random.nextInt(bytes.length - offset + 1) : bytes.length;
                        one.write(place(random, 8), bytes, offset, length);
                    }
                }
                for (Both each : all) {
                    each.readsTheSame(0, each.plain.length + 1);
                    each.readsTheSame(place(random, 10), place(random, 20));
                }
            }
        }
    }

    /** Returns a random offset, sector-aligned half of the time. */
    private static int place(SplittableRandom random, int sectors) {
        return 512 * random.nextInt(sectors) + (random.nextBoolean() ? 0 : random.nextInt(512));
    }
}
