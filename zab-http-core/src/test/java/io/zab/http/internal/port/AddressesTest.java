package io.zab.http.internal.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:1,[::1]:2",
                "a:1, [::1]:2,",
                "a:1;[::1]:2\r",
                "\uFEFFa:1\r\n[::1]:2\r\n",
                "\"a:1\u00A0[::1]:2\"",
                "HTTP://a:1/,http://user@[::1]:2?x=1",
                "a:1/#locks,[::1]:2#queue/a%20b%20c"
            })
    void serverListAcceptsCommonForms(String text) {
        assertThat(Addresses.servers(List.of(text), "http"))
                .map(URI::toString)
                .containsExactly("http://a:1", "http://[::1]:2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://a/staging/ | http://a/staging
            a:1/zab/eu_1=x/#locks | http://a:1/zab/eu_1=x
            https://user@[::1]:2/a@b?x=/y | https://[::1]:2/a@b
            8081/staging | http://127.0.0.1:8081/staging
            :8081/ | http://127.0.0.1:8081
            a/caf%C3%A9%2Fb | http://a/caf%C3%A9%2Fb
            a/caf\u00E9 | http://a/caf%C3%A9
            """)
    void serverKeepsItsPathWithoutAFinalSlash(String text, String url) {
        assertThat(Addresses.servers(List.of(text), "http")).map(URI::toString).containsExactly(url);
    }

    @Test
    void defaultSchemeAppliesOnlyToEntriesWithoutOne() {
        assertThat(Addresses.servers(List.of("a:1,http://b:2,HTTPS://c"), "https"))
                .map(URI::toString)
                .containsExactly("https://a:1", "http://b:2", "https://c");
    }

    @Test
    void portAloneMeansThisMachineAndHostAloneMeansTheHttpPort() {
        assertThat(Addresses.servers(List.of("8081", ":8082"), "http"))
                .map(URI::toString)
                .containsExactly("http://127.0.0.1:8081", "http://127.0.0.1:8082");
        assertThat(Addresses.servers(List.of("a,[::1]"), "http"))
                .map(URI::toString)
                .containsExactly("http://a", "http://[::1]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "' , '|is empty",
                "a:99999|from 1 to 65535",
                "0|from 1 to 65535",
                "a:|invalid port",
                "a 8081|port in a list of hosts",
                "ftp://a:1|http:// or https://",
                "https://secret@a:x?secret|\"https://a:x\"",
                "${HOST}:1|unexpanded variable",
                "a:1/$STAGE/|unexpanded variable",
                "a:1/%STAGE%/|unexpanded variable",
                "a:1/100%|invalid path",
                "a:1/b\\c|invalid path",
                "1=a:7401|--peers",
                "::1:8081|more than one colon",
                "my_node:1|underscore",
                "http://|no valid host",
                "http://:1|no valid host",
                "[::1:1|no valid host",
                "a\u001Bb:1|a\\u001bb"
            })
    void serverErrorNamesTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.servers(List.of(text), "http"))
                .withMessageStartingWith("--server")
                .withMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"8081", ":8081", "8081\r", " '127.0.0.1:8081' ", "http://127.0.0.1:8081/"})
    void listenAddressAcceptsCommonForms(String text) {
        assertThat(Addresses.listen("--http", text, false)).isEqualTo(new InetSocketAddress("127.0.0.1", 8081));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|not one address",
                "1,2|not one address",
                "localhost|no port",
                "https://localhost:1|--http-cert",
                "[::1]|no port",
                "http://localhost:1/staging|has a path",
                "65536|from 0 to 65535",
                "$PORT|unexpanded variable"
            })
    void listenErrorNamesTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.listen("--http", text, false))
                .withMessageStartingWith("--http")
                .withMessageContaining(cause);
    }
}
