package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Snapshot;
import java.io.ByteArrayOutputStream;
import java.util.List;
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
