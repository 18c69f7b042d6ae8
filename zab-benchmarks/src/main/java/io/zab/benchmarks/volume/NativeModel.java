package io.zab.benchmarks.volume;

import io.zab.benchmarks.support.NativeCompiler;
import io.zab.benchmarks.support.NetworkDelay;
import java.nio.file.Path;

/**
 * The model's compiled parts. They replace calls of the C library, so that every system and SQLite run unchanged.
 *
 * @param library what a voter's process preloads
 * @param relay the program that delays connections
 */
record NativeModel(Path library, Path relay) {
    /** Compiles the sources in an empty directory, from which programs may run. */
    static NativeModel compile(Path directory) throws Exception {
        var compiler =
                new NativeCompiler(directory, NativeModel.class, "control.h", "volume.c", "redirect.c", "relay.c");
        String offset = "-DPORT_OFFSET=" + NetworkDelay.PORT_OFFSET;
        return new NativeModel(
                compiler.compile("model.so", offset, "-shared", "-fPIC", "volume.c", "redirect.c"),
                compiler.compile("relay", offset, "relay.c"));
    }
}
