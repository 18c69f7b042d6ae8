package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds samples/spring-sqlite outside the checkout, which runs the examples of the guide to SQLite in Spring Boot. */
@Tag("long")
class SpringSqliteSampleTest {
    @Test
    void samplePassesItsTests(@TempDir Path directory) throws Exception {
        ConsumerProject project = ConsumerProject.withSample(directory, "spring-sqlite");
        try {
            assertThat(project.target("spring-sqlite").resolve("surefire-reports/example.clinic.ClinicTest.txt"))
                    .content()
                    .contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0");
        } finally {
            project.unlinkRepository();
        }
    }
}
