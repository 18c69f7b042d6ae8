package io.zab.spring.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class PropertyCompatibilityTest {
    @Test
    void starterKeepsEveryPropertyOfTheBaselineRelease() throws IOException {
        Map<String, List<Map<String, ?>>> metadata = new Yaml()
                .load(Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json")));
        List<String> released = Files.readAllLines(Path.of("../compatibility/names/properties.txt"));

        assertThat(released).isNotEmpty();
        assertThat(metadata.get("properties").stream().map(property -> (String) property.get("name")))
                .containsAll(released);
    }
}
