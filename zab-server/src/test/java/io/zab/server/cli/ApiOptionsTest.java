package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ApiOptionsTest {
    private static String warning(String host, String... arguments) {
        return CommandLine.populateCommand(new ApiOptions(), arguments)
                .warning(new InetSocketAddress(host, 8081), "read and change all data");
    }

    @Test
    void warnsOnlyBeyondLoopbackAndWithoutTokens() {
        assertThat(warning("0.0.0.0")).contains("without authentication", "--http-tokens");
        assertThat(warning("0.0.0.0", "--http-cert=a", "--http-key=b")).contains("without authentication");
        assertThat(warning("0.0.0.0", "--http-tokens=a")).isNull();
        assertThat(warning("127.0.0.1")).isNull();
    }
}
