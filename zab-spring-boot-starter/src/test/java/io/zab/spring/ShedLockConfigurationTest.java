package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.shedlock.ZabLockProvider;
import java.nio.file.Path;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ShedLockConfigurationTest {
    @Test
    void providerIsAddedUnlessTheApplicationHasOne(@TempDir Path directory) {
        LockProvider own = configuration -> Optional.empty();
        var runner = Contexts.standalone(directory);

        runner.run(context -> assertThat(context).getBean(LockProvider.class).isInstanceOf(ZabLockProvider.class));
        runner.withBean(LockProvider.class, () -> own)
                .run(context -> assertThat(context).getBean(LockProvider.class).isSameAs(own));
    }
}
