package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Recovered;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Assertions about a corrupt directory after it has been opened. */
final class Quarantined {
    private Quarantined() {}

    /** Returns all files and their content. */
    static Map<String, byte[]> files(CrashingDisk disk) {
        Map<String, byte[]> files = new TreeMap<>();
        disk.names().forEach(name -> files.put(name, disk.bytes(name)));
        return files;
    }

    /** Checks that the next start quarantines the directory. */
    static void checkAtStart(CrashingDisk disk, long segmentBytes, String where) throws IOException {
        Map<String, byte[]> before = files(disk);
        try (DiskStore store = Histories.reopen(disk, segmentBytes)) {
            check(store, disk, before, where);
        }
    }

    /** Checks that the store is empty with a new storage id, and that all earlier files are unchanged in one folder. */
    static void check(DiskStore store, CrashingDisk disk, Map<String, byte[]> before, String where) {
        Recovered empty = Recovered.empty(Histories.NEXT_STORAGE);
        assertThat(store.recovered())
                .as(where)
                .isEqualTo(new Recovered(
                        empty.storage(),
                        empty.promise(),
                        null,
                        empty.range(),
                        List.of(),
                        Zxid.NONE,
                        store.recovered().quarantine()));
        String folder = "quarantine/" + store.recovered().quarantine() + "/";
        before.forEach((name, bytes) -> {
            assertThat(disk.exists(folder + name)).as("%s: %s", where, name).isTrue();
            assertThat(disk.bytes(folder + name)).as("%s: %s", where, name).isEqualTo(bytes);
        });
    }
}
