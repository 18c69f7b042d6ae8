package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds samples/kotlin outside the checkout, which runs the examples of the page on Kotlin. */
@Tag("long")
class KotlinSampleTest {
    @Test
    void samplePassesItsTests(@TempDir Path directory) throws Exception {
        ConsumerProject project = ConsumerProject.withSample(directory, "kotlin");
        try {
            assertThat(project.target("kotlin").resolve("surefire-reports/example.orders.OrdersTest.txt"))
                    .content()
                    .contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0");
            assertThat(project.target("kotlin").resolve("surefire-reports/example.orders.CartsTest.txt"))
                    .content()
                    .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        } finally {
            project.unlinkRepository();
        }
    }
}
