package io.zab.recipes.internal.node;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The time for which one thread was ready to run but had no CPU. Only Linux reports it.
 *
 * @param statistics the thread's {@code schedstat} file, or null if there is none
 */
record CpuWait(@Nullable Path statistics) {
    static CpuWait ofCurrentThread() {
        try {
            Path link = Path.of("/proc/thread-self");
            return new CpuWait(link.resolveSibling(Files.readSymbolicLink(link)).resolve("schedstat"));
        } catch (IOException | UnsupportedOperationException _) {
            return new CpuWait(null);
        }
    }

    /** Returns the total so far, or 0 if it is unknown. Any thread, also an interrupted one. */
    long nanos() {
        if (statistics == null) {
            return 0;
        }
        try (InputStream in = new FileInputStream(statistics.toFile())) {
            return Long.parseLong(new String(in.readAllBytes(), StandardCharsets.US_ASCII).split(" ", 3)[1]);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException _) {
            return 0;
        }
    }
}
