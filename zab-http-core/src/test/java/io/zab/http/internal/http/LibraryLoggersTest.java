package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LibraryLoggersTest {
    @ParameterizedTest
    @CsvSource({
        "jetty.server.Server, '[[WARN] failed]'",
        "jetty.server.AbstractConnector, '[[WARN] failed]'",
        "jetty.server.internal.HttpConnection, '[[WARN] failed]'",
        "jetty.util.HostPort, []",
        "jetty.http.HttpParser, []",
        "access.TokenFile, '[[DEBUG] read, [INFO] started 1, [WARN] failed]'"
    })
    void dropsJettysRoutineMessagesAndThoseThatQuoteACaller(String relocatedClass, String logged) {
        String name = "io.zab.http.internal." + relocatedClass;
        Logger log = (Logger) LoggerFactory.getLogger(name);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.DEBUG);

        LibraryLoggers.getLogger(name).debug("read");
        LibraryLoggers.getLogger(name).info("started {}", 1);
        LibraryLoggers.getLogger(name).warn("failed");

        assertThat(lines.list).hasToString(logged);
    }
}
