package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class OpenProgressTest {
    @Test
    void logsRepeatedlyWhereTheOpeningThreadIs() throws InterruptedException {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        var progress = new OpenProgress(Path.of("state"), Duration.ofMillis(1), "open", lines::add);
        try (progress) {
            assertThat(List.of(lines.take(), lines.take()))
                    .allSatisfy(line -> assertThat(line)
                            .contains("still opening the database in state", "logsRepeatedlyWhereTheOpeningThreadIs"));
        }
    }
}
