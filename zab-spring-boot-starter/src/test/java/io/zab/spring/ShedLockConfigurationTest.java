package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.shedlock.ZabLockProvider;
import java.nio.file.Path;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.context.annotation.Bean;

@Tag("integration")
class ShedLockConfigurationTest {
    @Test
    void providerIsAddedUnlessTheApplicationHasOne(@TempDir Path directory) {
        LockProvider own = _ -> Optional.empty();
        var runner = Contexts.standalone(directory);

        runner.run(context -> assertThat(context).getBean(LockProvider.class).isInstanceOf(ZabLockProvider.class));
        runner.withBean(LockProvider.class, () -> own)
                .run(context -> assertThat(context).getBean(LockProvider.class).isSameAs(own));
    }

    /** Comes after the auto-configurations of the default order, as one with a later name would. */
    @AutoConfiguration
    @AutoConfigureOrder(1)
    static class Library {
        @Bean
        LockProvider libraryProvider() {
            return _ -> Optional.empty();
        }
    }

    @Test
    void providerYieldsToALaterAutoConfiguration(@TempDir Path directory) {
        Contexts.standalone(directory)
                .withConfiguration(AutoConfigurations.of(Library.class))
                .run(context ->
                        assertThat(context).getBeanNames(LockProvider.class).containsExactly("libraryProvider"));
    }
}
