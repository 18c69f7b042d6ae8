package io.zab.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.concurrent.LogQueue;
import io.zab.recipes.internal.process.Recipe;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class WarmupTest {
    @ParameterizedTest
    @EnumSource
    void usesTheRecipeWithoutALogLineAndKeepsTheCallersInterrupt(Recipe recipe) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.zab.recipes");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(lines);
        boolean interrupted;
        Thread.currentThread().interrupt();
        try {
            assertThat(Warmup.run(recipe)).isTrue();
            LogQueue.SHARED.flush(Duration.ofMinutes(1));
        } finally {
            interrupted = Thread.interrupted();
            logger.detachAppender(lines);
            logger.setLevel(before);
        }

        assertThat(interrupted).isTrue();
        assertThat(lines.list)
                .noneMatch(line ->
                        line.getThreadName().equals(Thread.currentThread().getName()));
    }
}
