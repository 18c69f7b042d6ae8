package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.runtime.support.NodeLog;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class MemoryReportTest {
    private static final int MIB = 1 << 20;

    @Test
    void nodeWithASmallHeapLogsWhenItsReducedBuffersNeedAction() {
        var log = new NodeLog("report", PeerId.of(1), text -> text.replace("memoryBudget(...)", "zab.memory-budget"));
        var logger = (Logger) LoggerFactory.getLogger(ZabNode.class);
        var lines = new ListAppender<ILoggingEvent>();
        Level before = logger.getLevel();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        try {
            MemoryBudget.fitPreferred(256 * MIB, MIB, 3).report(log, 512 * MIB);
        } finally {
            logger.setLevel(before);
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("[report/1]"))
                .singleElement()
                .asString()
                .contains("256 MiB", "needs no action", "OverloadedException", "zab.memory-budget");
    }
}
