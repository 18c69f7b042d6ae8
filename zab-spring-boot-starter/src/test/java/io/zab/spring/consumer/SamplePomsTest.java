package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SamplePomsTest {
    /** Maven 3.8's default Surefire skips JUnit Jupiter tests. A build with a newer Maven does not show that. */
    @Test
    void everySampleChoosesItsSurefireVersion() throws IOException {
        assertThat(ConsumerProject.list(Path.of("../samples")))
                .filteredOn(Files::isDirectory)
                .isNotEmpty()
                .allSatisfy(sample -> assertThat(sample.resolve("pom.xml"))
                        .content()
                        .containsPattern("spring-boot-starter-parent|maven-surefire-plugin</artifactId>\\s*<version>"));
    }
}
