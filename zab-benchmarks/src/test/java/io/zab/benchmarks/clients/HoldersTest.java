package io.zab.benchmarks.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class HoldersTest {
    @TempDir
    Path directory;

    private final List<String> progress = new ArrayList<>();

    @Test
    void reportsProgressWhileItStartsAndChecksSeveralBatches() throws Exception {
        try (Servers servers = new Servers(directory, false);
                Balancer balancer = servers.newBalancer();
                Holders holders = new Holders(balancer, servers.certificate(), 256, progress::add)) {
            holders.growTo(3);
            holders.growTo(25);
            holders.requireAllHolds();
        }

        assertThat(progress)
                .containsExactly(
                        "3 of 3 clients hold their locks",
                        "25 of 25 clients hold their locks",
                        "checked 25 of 25 holds, 0 lost");
    }

    @Test
    void reportsAClientThatCannotStartWithoutWaitingForTheDeadline() throws Exception {
        try (Balancer balancer = new Balancer(List.of());
                Holders holders =
                        new Holders(balancer, directory.resolve("missing.pem").toString(), 256, progress::add)) {
            assertThatThrownBy(() -> holders.growTo(1))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("The child process has ended");
        }
    }
}
