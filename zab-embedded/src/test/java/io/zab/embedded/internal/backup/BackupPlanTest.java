package io.zab.embedded.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BackupPlanTest {
    @Test
    void checkOfTheSettingsEndsWhileTheShareHangs(@TempDir Path root) {
        CompletableFuture<Path> answer = new CompletableFuture<>();
        Path share = (Path) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Path.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "toAbsolutePath" -> proxy;
                    case "toRealPath" -> answer.get(30, TimeUnit.SECONDS);
                    default -> method.invoke(root.resolve("share"), arguments);
                });

        assertThat(new BackupPlan(share, Duration.ofDays(1), 7).isInside(root.resolve("data")))
                .isFalse();
        answer.complete(root);
    }
}
