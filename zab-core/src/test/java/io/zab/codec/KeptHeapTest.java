package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run fails before the values that it keeps exhaust the heap. */
class KeptHeapTest {
    /** Keeps values until it is refused, in a heap that other data has half filled. */
    static final class CrowdedJvm {
        private static final List<byte[]> LIVE = new ArrayList<>();

        private CrowdedJvm() {}

        static void main() {
            while (LIVE.size() * 1024L < Runtime.getRuntime().maxMemory() / 2) {
                LIVE.add(new byte[1000]);
            }
            KeptHeap kept = KeptHeap.inThisJvm(() -> 0);
            while (kept.add(1024)) {
                LIVE.add(new byte[1000]);
            }
            LIVE.clear();
        }
    }

    @Test
    void runMayKeepAnEighthBesideAnyRecordAndOtherwiseFillThreeQuarters() {
        assertThat(new KeptHeap(800, () -> 800).add(100)).isTrue();
        assertThat(new KeptHeap(800, () -> 800).add(101)).isFalse();
        assertThat(new KeptHeap(800, () -> 200).add(400)).isTrue();
        assertThat(new KeptHeap(800, () -> 200).add(401)).isFalse();
    }

    @Test
    @Tag("integration")
    void runIsRefusedBeforeAHeapWithOtherDataIsExhausted(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CrowdedJvm.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(jvm.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(output).content().doesNotContain("Error");
            assertThat(jvm.exitValue()).isZero();
        } finally {
            jvm.destroyForcibly();
        }
    }
}
