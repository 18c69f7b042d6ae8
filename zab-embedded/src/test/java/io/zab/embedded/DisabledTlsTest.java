package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.testkit.transport.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("integration")
class DisabledTlsTest {
    @TempDir
    Path directory;

    private Properties node() {
        Properties properties = new Properties();
        properties.setProperty("zab.id", "1");
        properties.setProperty("zab.peers", "1=127.0.0.1:" + FreePorts.ports(1).getFirst());
        properties.setProperty("zab.data-dir", directory.toString());
        properties.setProperty("zab.tls.enabled", "false");
        return properties;
    }

    private static List<String> reportsOfStart(Properties properties) {
        Logger logger = (Logger) LoggerFactory.getLogger(Zab.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            Zab.start(properties).close();
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("zab.tls.enabled"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab.tls.shared-key", "zab.tls.cert", "zab.tls.ca"})
    void nodeReportsThatItIgnoresItsKey(String key) {
        Properties properties = node();
        properties.setProperty(key, "absent.pem");

        assertThat(reportsOfStart(properties)).singleElement().asString().contains(key, "plaintext");
    }

    @Test
    void nodeWithoutAKeyReportsNothing() {
        assertThat(reportsOfStart(node())).isEmpty();
    }

    @Test
    void clientReportsThatItIgnoresItsAuthority() {
        try (TestServer server = TestServer.start()) {
            Properties properties = server.clientProperties("billing");
            properties.setProperty("zab.tls.ca", "absent.pem");

            assertThat(reportsOfStart(properties)).singleElement().asString().contains("zab.tls.ca", "plaintext");
        }
    }
}
