package io.zab.sqlite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** The driver unpacks its library at each start, and deletes it only at an orderly exit. */
final class NativeLibrary {
    private static final AtomicBoolean DELETED = new AtomicBoolean();

    private NativeLibrary() {}

    /** Deletes the copy that this process has loaded. Only Linux names it, and keeps a deleted file mapped. */
    static void deleteUnpackedCopy() {
        if (DELETED.getAndSet(true)) {
            return;
        }
        try {
            for (String line : new String(Files.readAllBytes(Path.of("/proc/self/maps")), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.endsWith("-libsqlitejdbc.so")) {
                    String file = line.substring(line.indexOf('/'));
                    if (Files.deleteIfExists(Path.of(file + ".lck"))) { // An installed library has no lock file.
                        Files.deleteIfExists(Path.of(file));
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger(Sqlite.class).debug("The driver's unpacked library stays: {}", e.toString());
        }
    }
}
