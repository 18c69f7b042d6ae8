package io.zab.http.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("integration")
public class HttpsCertificateTest {
    private static final String PASSWORD = "password";

    @TempDir
    Path directory;

    @Test
    void warnsOnceForEachCertificateThatExpiresSoon() throws Exception {
        issue(directory, 10);
        HttpsCertificate certificate = new HttpsCertificate(directory.resolve("api.pem"), directory.resolve("api.key"));
        assertWarnsOnce(certificate);

        issue(directory, 20);
        assertWarnsOnce(certificate);
    }

    private static void assertWarnsOnce(HttpsCertificate certificate) {
        Logger log = (Logger) LoggerFactory.getLogger(HttpsCertificate.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            certificate.reload();
            certificate.reload();
        } finally {
            log.detachAppender(lines);
        }
        assertThat(lines.list)
                .filteredOn(line -> line.toString().startsWith("[WARN]"))
                .singleElement()
                .asString()
                .contains("api.pem", "expires at " + certificate.keys().expiry());
    }

    /** Writes api.pem and api.key. */
    public static void issue(Path directory, int daysLeft) throws Exception {
        Path file = directory.resolve(daysLeft + ".p12");
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        var command = new ProcessBuilder(keytool.toString(), "-keystore", file.toString(), "-storepass", PASSWORD);
        String flags = "-genkeypair -alias key -keyalg EC -dname CN=api -startdate -80d -validity " + (80 + daysLeft);
        command.command().addAll(List.of(flags.split(" ")));
        assertThat(command.start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        write(
                directory.resolve("api.pem"),
                "CERTIFICATE",
                store.getCertificate("key").getEncoded());
        write(
                directory.resolve("api.key"),
                "PRIVATE KEY",
                store.getKey("key", PASSWORD.toCharArray()).getEncoded());
    }

    private static void write(Path file, String label, byte[] der) throws IOException {
        String body = Base64.getMimeEncoder().encodeToString(der);
        Files.writeString(file, "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
    }
}
