package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.zab.Codec;
import io.zab.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BufferedOutputTest {
    private static final int CALLS = 500_000;

    @Test
    void stringsGiveTheSameChunksAsTheirArrays() throws IOException {
        Random random = new Random(1);
        List<ByteBuffer> ofStrings = new ArrayList<>();
        List<ByteBuffer> ofArrays = new ArrayList<>();
        try (BufferedOutput strings = chunksTo(ofStrings);
                BufferedOutput arrays = chunksTo(ofArrays)) {
            for (int i = 0; i < 1_000; i++) {
                String text = "a".repeat(random.nextInt(1 << random.nextInt(18)))
                        + List.of("", "\0", "\u007f", "\u0080", "€").get(i % 5);
                Codec.strings().write(text, strings);
                Codec.bytes().write(text.getBytes(StandardCharsets.UTF_8), arrays);
            }
            assertThat(strings.size()).isEqualTo(arrays.size());
        }
        assertThat(ofStrings).isEqualTo(ofArrays);
    }

    @Test
    void asciiStringsLeaveHardlyAnyGarbage() throws IOException {
        BufferedOutput out = new BufferedOutput(OutputStream.nullOutputStream());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Codec<String> strings = Codec.strings();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            strings.write("seat-1234", out);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(CALLS);
    }

    private static BufferedOutput chunksTo(List<ByteBuffer> chunks) {
        return new BufferedOutput(new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                chunks.add(ByteBuffer.wrap(Arrays.copyOfRange(bytes, offset, offset + length)));
            }
        });
    }

    @Test
    void parallelWritesAndFlushesLoseNoBytes() throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BufferedOutput shared = new BufferedOutput(file);
        Snapshot row = out -> out.write(new byte[4]);
        List<Callable<Void>> writers = Stream.<Snapshot>of(row, row, out -> out.writeByte(0), out -> out.flush())
                .<Callable<Void>>map(call -> () -> {
                    for (int i = 0; i < CALLS; i++) {
                        call.writeTo(shared);
                    }
                    return null;
                })
                .toList();
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            for (Future<Void> writer : pool.invokeAll(writers, 60, TimeUnit.SECONDS)) {
                writer.get();
            }
        } finally {
            pool.shutdownNow();
        }
        shared.close();

        assertThat(file.size()).isEqualTo((4 + 4 + 1) * CALLS);
    }
}
