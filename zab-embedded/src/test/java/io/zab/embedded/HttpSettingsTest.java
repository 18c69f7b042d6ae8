package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StartException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code zab.http.*} settings in an application without zab-http. */
class HttpSettingsTest {
    @TempDir
    Path directory;

    private Properties settings(boolean client, Map<String, String> further) {
        Properties settings = new Properties();
        settings.putAll(
                client
                        ? Map.of("zab.servers", "127.0.0.1:7500", "zab.token", "0123456789abcdef")
                        : Map.of(
                                "zab.standalone",
                                "true",
                                "zab.data-dir",
                                directory.resolve("data").toString()));
        settings.putAll(further);
        return settings;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addressNamesTheMissingDependencyBeforeAnythingStarts(boolean client) {
        assertThatThrownBy(() -> Zab.start(settings(client, Map.of("zab.http.address", "0"))))
                .isInstanceOf(StartException.class)
                .hasMessage("zab.http.address is set, but io.zab:zab-http is not on the class path."
                        + " Add that dependency, or remove the setting");
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "zab.http.tokens, tokens",
        "zab.http.cert, api.pem",
        "zab.http.key, api.key",
        "zab.http.allow-plaintext-tokens, true",
        "zab.http.allow-anonymous, true",
        "zab.metrics.recipe-names, emails"
    })
    void settingOfThePortIsRefusedWithoutAnAddress(String key, String value) {
        for (boolean client : new boolean[] {false, true}) {
            assertThatThrownBy(() -> Zab.start(settings(client, Map.of(key, value))))
                    .hasMessage(key + " needs zab.http.address. Without it, zab serves no HTTP");
        }
    }

    @Test
    void emptyAddressTurnsThePortOffWhateverItsOtherSettings() {
        try (Zab zab = Zab.start(settings(false, Map.of("zab.http.address", "", "zab.http.tokens", "missing")))) {
            assertThat(zab.health().ready().ok()).isTrue();
        }
    }
}
