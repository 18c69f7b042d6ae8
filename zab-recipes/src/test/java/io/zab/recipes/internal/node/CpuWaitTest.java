package io.zab.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuWaitTest {
    @Test
    void readsTheSecondNumberAndGivesZeroWithoutOne(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("schedstat");

        assertThat(new CpuWait(file).nanos()).isZero();
        assertThat(new CpuWait(Files.writeString(file, "7")).nanos()).isZero();
        assertThat(new CpuWait(Files.writeString(file, "7 1200 3\n")).nanos()).isEqualTo(1200);
    }

    @Test
    void namesTheFileOfItsOwnThreadForOtherThreads() throws IOException {
        Path own = Path.of("/proc/thread-self/schedstat");
        assumeTrue(Files.exists(own), "the system has no such statistics");

        assertThat(CpuWait.ofCurrentThread().statistics()).isEqualTo(own.toRealPath());
    }
}
