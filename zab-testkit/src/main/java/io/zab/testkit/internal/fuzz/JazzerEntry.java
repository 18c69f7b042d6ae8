package io.zab.testkit.internal.fuzz;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The class that Jazzer runs. Jazzer finds its methods by name, so zab has no dependency on Jazzer. */
public final class JazzerEntry {
    private static @Nullable FuzzTarget target;

    private JazzerEntry() {}

    /**
     * Creates the target and writes its seeds.
     *
     * @param arguments the class name of a {@link FuzzTarget}, and the corpus directory
     */
    public static void fuzzerInitialize(String[] arguments) throws IOException, ReflectiveOperationException {
        Constructor<? extends FuzzTarget> constructor =
                Class.forName(arguments[0]).asSubclass(FuzzTarget.class).getDeclaredConstructor();
        constructor.setAccessible(true);
        target = constructor.newInstance();
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(Path.of(arguments[1], "seed-" + i), seeds.get(i));
        }
    }

    /** Runs one input. */
    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        Fuzzing.run(Objects.requireNonNull(target), input);
    }
}
