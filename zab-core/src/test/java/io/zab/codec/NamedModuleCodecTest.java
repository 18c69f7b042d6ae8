package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import java.io.File;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** {@link Codec#records} with zab and the application as named modules. */
@Tag("integration")
class NamedModuleCodecTest {
    private static final String PROGRAM = """
            package shop;

            public class Orders implements java.util.function.Supplier<Object> {
                %1$s record Line(String article, int count) {}

                %1$s record Order(java.util.List<Line> lines) {}

                public Object get() {
                    try {
                        var codec = io.zab.Codec.records(Order.class);
                        return codec.decode(codec.encode(new Order(java.util.List.of(new Line("tea", 2)))));
                    } catch (java.io.IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                }
            }
            """;

    @TempDir
    Path directory;

    @Test
    void privateRecordsWorkInAPackageThatIsOpenToZab() throws Exception {
        assertThat(roundTrip("private", "opens shop to io.zab;"))
                .hasToString("Order[lines=[Line[article=tea, count=2]]]");
    }

    @Test
    void publicRecordsWorkInAnExportedPackage() throws Exception {
        assertThat(roundTrip("public", "")).hasToString("Order[lines=[Line[article=tea, count=2]]]");
    }

    @Test
    void privateRecordsInAClosedPackageAreRefusedWithTheMissingLine() {
        assertThatThrownBy(() -> roundTrip("private", "")).hasMessageContaining("opens shop to io.zab;");
    }

    private Object roundTrip(String visibility, String opens) throws Exception {
        Path zab = locationOf(Codec.class);
        Path slf4j = locationOf(Logger.class);
        Path classes = directory.resolve("classes");
        Path program = Files.writeString(directory.resolve("Orders.java"), PROGRAM.formatted(visibility));
        Path module = Files.writeString(
                directory.resolve("module-info.java"), "module shop { requires io.zab; exports shop; " + opens + " }");
        String[] arguments = {
            "-p", zab + File.pathSeparator + slf4j, "-d", classes.toString(), module.toString(), program.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();

        ModuleLayer boot = ModuleLayer.boot();
        ModuleLayer layer = boot.defineModulesWithOneLoader(
                boot.configuration().resolve(ModuleFinder.of(zab, slf4j, classes), ModuleFinder.of(), Set.of("shop")),
                ClassLoader.getPlatformClassLoader());
        Class<?> orders = layer.findLoader("shop").loadClass("shop.Orders");
        return ((Supplier<?>) orders.getConstructor().newInstance()).get();
    }

    private static Path locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
