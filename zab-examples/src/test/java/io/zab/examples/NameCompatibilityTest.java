package io.zab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the commands, HTTP routes and meters of the baseline release still exist. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NameCompatibilityTest {
    @Test
    void programKeepsEveryReleasedCommandAndOption() throws IOException {
        assertNoneMissing(released("commands.txt"), PublicNames.commands());
    }

    @Test
    void nodeKeepsEveryReleasedRouteAndMeter(@TempDir Path data) throws Exception {
        try (PublicNames current = new PublicNames(data, false)) {
            assertRoutesAndMeters("", current);
        }
    }

    @Test
    @Tag("integration")
    void zookeeperServeKeepsEveryReleasedRouteAndMeter(@TempDir Path data) throws Exception {
        try (PublicNames current = new PublicNames(data, true)) {
            assertRoutesAndMeters("zookeeper-", current);
        }
    }

    private static void assertRoutesAndMeters(String prefix, PublicNames current) throws IOException {
        List<String> routes = released(prefix + "routes.txt");
        assertNoneMissing(
                routes,
                current.routes(routes.stream().map(route -> route.split(" ")[1]).toList()));
        // A meter may gain tags, because a query that selects by the released ones still finds it.
        List<List<String>> meters = current.meters().stream()
                .map(NameCompatibilityTest::nameAndTags)
                .toList();
        assertThat(released(prefix + "meters.txt"))
                .isNotEmpty()
                .allMatch(
                        old -> meters.stream().anyMatch(meter -> meter.containsAll(nameAndTags(old))), "still exists");
    }

    private static List<String> nameAndTags(String meter) {
        return List.of(meter.split("[{,}]"));
    }

    private static List<String> released(String list) throws IOException {
        return Files.readAllLines(Path.of("../compatibility/names", list));
    }

    private static void assertNoneMissing(List<String> released, Set<String> found) {
        assertThat(released).isNotEmpty();
        assertThat(released.stream().filter(name -> !found.contains(name)))
                .as("released names that no longer exist")
                .isEmpty();
    }
}
