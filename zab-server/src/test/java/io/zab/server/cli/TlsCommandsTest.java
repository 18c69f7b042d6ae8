package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.json.JsonReader;
import io.zab.server.program.ExitStatus;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code keygen} and the TLS options of {@code node}. */
@Tag("integration")
class TlsCommandsTest {
    @TempDir
    Path directory;

    @Test
    void keygenWritesAKeyAndNeverOverwritesIt() throws Exception {
        Path file = directory.resolve("cluster.key");
        CommandRun first = new CommandRun("keygen", "--out", file.toString(), "--json");
        assertThat(first.status()).as(first.err()).isZero();
        assertThat(JsonReader.parseObject(first.out())).isEqualTo(Map.of("file", file.toString()));
        String key = Files.readString(file);
        assertThat(key).contains("BEGIN PRIVATE KEY", "BEGIN CERTIFICATE");

        CommandRun second = new CommandRun("keygen", "--out", file.toString());

        assertThat(second.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(second.err()).contains(file.toString(), "never overwritten");
        assertThat(file).hasContent(key);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--allow-plaintext | --allow-plaintext needs --shared-key or --tls-cert",
                "--shared-key= | --shared-key is empty",
                "--shared-key k --tls-ca c | --shared-key cannot be combined",
                "--tls-cert c --tls-ca c | --tls-key is missing",
                "--tls-key k | --tls-cert is missing",
                "--tls-cert c --tls-key k | --tls-ca is missing"
            })
    void nodeRejectsIncompleteTlsOptionsBeforeItCreatesItsDirectory(String options, String message) throws Exception {
        CommandRun node = node(options.split(" "));

        assertThat(node.status()).isEqualTo(ExitStatus.MISUSED);
        assertThat(node.err()).contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void nodeNamesAMissingKeyFile() throws Exception {
        String file = directory.resolve("absent.key").toString();
        CommandRun node = node("--shared-key", file);

        assertThat(node.status()).isNotZero();
        assertThat(node.err()).contains(file).doesNotContain("Internal error");
    }

    private CommandRun node(String... options) throws IOException {
        List<Integer> ports = FreePorts.ports(2);
        List<String> arguments = new ArrayList<>(List.of("node", "--id", "1", "--http", "" + ports.get(0)));
        arguments.addAll(List.of("--peers", "1=127.0.0.1:" + ports.get(1)));
        arguments.addAll(List.of("--data", directory.resolve("data").toString()));
        arguments.addAll(List.of(options));
        return new CommandRun(arguments.toArray(String[]::new));
    }
}
