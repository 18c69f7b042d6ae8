package io.zab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;

/** Logging configurations name these loggers, so the names must not follow their classes to other packages. */
class LoggerNamesTest {
    @ParameterizedTest
    @CsvSource({
        "io.zab.server.recipes.OwnershipLog, io.zab.examples.recipes.OwnershipLog",
        "io.zab.server.recipes.RecipeRoutes, io.zab.examples.recipes.RecipeRoutes",
        "io.zab.server.program.Failures, io.zab.examples.Failures",
        "io.zab.server.node.Closing, io.zab.examples.Closing",
        "io.zab.server.http.Exchange, io.zab.examples.kv.Exchange",
        "io.zab.server.http.Exchanges, io.zab.examples.kv.Exchanges",
        "io.zab.server.admin.BackupRoute, io.zab.examples.kv.BackupRoute",
        "io.zab.examples.tools.demo.NodeProcess, io.zab.examples.demo.NodeProcess",
        "io.zab.examples.tools.demo.ControlledNode, io.zab.examples.demo.ControlledNode",
        "io.zab.examples.tools.demo.StopWithProgram, io.zab.examples.demo.StopWithProgram"
    })
    void loggerKeepsItsReleasedName(Class<?> owner, String name) throws ReflectiveOperationException {
        Field field = owner.getDeclaredField("LOG");
        field.setAccessible(true);

        assertThat(((Logger) field.get(null)).getName()).isEqualTo(name);
    }
}
