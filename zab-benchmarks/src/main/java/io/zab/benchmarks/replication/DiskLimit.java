package io.zab.benchmarks.replication;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Figures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Measures the rate that the disk alone allows a row. One thread per voter overwrites its own file, with one write and
 * one fsync for all requests in flight. The files are written beforehand, so that no fsync has to record their growth.
 */
final class DiskLimit {
    /** The usual length of a measurement. */
    static final Duration TIME = Duration.ofMillis(1_500);

    private static final int FILE_BYTES = 32 << 20;
    private static final int PAGE_BYTES = 4096;

    private DiskLimit() {}

    /** Returns the requests per second of the median thread, which is the slowest member of the fastest quorum. */
    static double measure(Workload row, Path directory, Duration time) throws Exception {
        int batchBytes = row.inFlight() * row.payloadBytes();
        List<Callable<Double>> voters = new ArrayList<>();
        for (int voter = 1; voter <= row.voters(); voter++) {
            Path file = directory.resolve("disk-" + voter);
            prepare(file, batchBytes);
            voters.add(() -> syncsPerSecond(file, batchBytes, time));
        }
        ExecutorService threads = Executors.newFixedThreadPool(voters.size());
        try {
            List<Double> rates = new ArrayList<>();
            for (Future<Double> rate :
                    threads.invokeAll(voters, time.plus(Waits.LIMIT).toMillis(), TimeUnit.MILLISECONDS)) {
                rates.add(Waits.get(rate));
            }
            return Figures.median(rates, Double::doubleValue) * row.inFlight();
        } finally {
            threads.shutdownNow();
        }
    }

    /** Fills a file in pieces of about a batch, because larger writes may make the kernel cache it in larger units. */
    private static void prepare(Path file, int batchBytes) throws IOException {
        ByteBuffer piece = random(Math.max(PAGE_BYTES, batchBytes));
        try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE)) {
            for (long position = 0; position < FILE_BYTES; position += piece.capacity()) {
                write(channel, piece, position);
            }
            channel.force(true);
        }
    }

    private static double syncsPerSecond(Path file, int batchBytes, Duration time) throws IOException {
        ByteBuffer batch = random(batchBytes);
        int batchesPerFile = FILE_BYTES / batchBytes;
        try (FileChannel channel = FileChannel.open(file, WRITE)) {
            long start = System.nanoTime();
            long syncs = 0;
            long elapsed;
            do {
                write(channel, batch, (syncs % batchesPerFile) * batchBytes);
                channel.force(false);
                syncs++;
                elapsed = System.nanoTime() - start;
            } while (elapsed < time.toNanos());
            return syncs * 1e9 / elapsed;
        }
    }

    private static void write(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        bytes.clear();
        while (bytes.hasRemaining()) {
            channel.write(bytes, position + bytes.position());
        }
    }

    private static ByteBuffer random(int length) {
        byte[] bytes = new byte[length];
        ThreadLocalRandom.current().nextBytes(bytes);
        return ByteBuffer.allocateDirect(length).put(bytes);
    }
}
