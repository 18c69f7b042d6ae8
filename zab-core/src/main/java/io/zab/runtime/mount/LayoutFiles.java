package io.zab.runtime.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.codec.CodecLayout;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the layout of each mount's commands from one start to the next. A file that cannot be used fails no start. */
public final class LayoutFiles {
    private static final String PREFIX = "layout-";
    private static final int BYTES_MAX = 4 << 20;

    private final Disk disk;
    private final Consumer<String> warnings;

    public LayoutFiles(Disk disk, Consumer<String> warnings) {
        this.disk = disk;
        this.warnings = warnings;
    }

    /**
     * Returns the changes that give a command of one release another meaning in the other. A correct upgrade has none, and
     * neither has its rollback.
     */
    public static List<String> misreadings(CodecLayout from, CodecLayout to) {
        return from.canFollow(to) ? List.of() : to.misreadingsOf(from);
    }

    /**
     * Returns why these mounts must not read the directory's log, or null. It changes no file.
     *
     * @param remedy what to do if the change is a mistake
     */
    public @Nullable String refusal(List<MountSpec> mounts, String remedy) {
        for (MountSpec mount : mounts) {
            CodecLayout layout = CodecLayout.of(mount.codec()).orElse(null);
            CodecLayout previous = layout == null ? null : readIfPossible(nameOf(mount));
            List<String> changes = layout == null || previous == null ? List.of() : misreadings(previous, layout);
            if (!changes.isEmpty()) {
                return "the commands of " + mount.descriptor().label() + " have changed since an earlier start, so this"
                        + " release would misread those in the log. The data is unchanged. " + remedy + ". "
                        + String.join(". ", changes) + ". If this release is the correct one, delete the file "
                        + nameOf(mount) + " in " + disk.describe();
            }
        }
        return null;
    }

    /**
     * Stores the layouts for the next start, and returns the task that deletes the files which are new. Run it if this release
     * cannot restore the snapshot. Otherwise the first release to try a restored backup would lock out the one that wrote it.
     */
    public Runnable storeAll(List<MountSpec> mounts) {
        List<String> added = mounts.stream()
                .map(LayoutFiles::nameOf)
                .filter(name -> readIfPossible(name) == null)
                .toList();
        mounts.forEach(this::store);
        return () -> added.forEach(this::delete);
    }

    private void delete(String name) {
        try {
            if (disk.exists(name)) {
                disk.delete(name);
            }
        } catch (IOException e) {
            warnOfError(name, e);
        }
    }

    /** Stores the mount's layout for the next start. */
    public void store(MountSpec mount) {
        String name = nameOf(mount);
        CodecLayout layout = CodecLayout.of(mount.codec()).orElse(null);
        try {
            if (layout == null) {
                delete(name); // It would be outdated when the mount next has a record codec.
            } else if (!layout.equals(read(name))) {
                write(name, layout.toString());
            }
        } catch (IOException e) {
            warnOfError(name, e);
        }
    }

    /** Returns the stored layouts of all mounts' commands. */
    StoredLayouts readAll() throws IOException {
        List<StoredLayouts.Entry> entries = new ArrayList<>();
        for (String name : disk.list("")) {
            CodecLayout layout = name.matches(PREFIX + "\\d{1,5}") ? readIfPossible(name) : null;
            if (layout != null) {
                entries.add(new StoredLayouts.Entry(Integer.parseInt(name.substring(PREFIX.length())), "", layout));
            }
        }
        return new StoredLayouts(entries);
    }

    static String nameOf(MountSpec mount) {
        return PREFIX + mount.id();
    }

    private @Nullable CodecLayout readIfPossible(String name) {
        try {
            return read(name);
        } catch (IOException e) {
            warnOfError(name, e);
            return null;
        }
    }

    void warnOfError(String name, IOException e) {
        warnings.accept("cannot use the file " + name + " in " + disk.describe() + ": " + e
                + ". Check the disk and its free space, or a changed layout may go unnoticed");
    }

    /** Returns null if the file is missing or malformed. */
    private @Nullable CodecLayout read(String name) throws IOException {
        try {
            return CodecLayout.parse(readText(name));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** Returns an empty text if the file is missing. */
    String readText(String name) throws IOException {
        if (!disk.exists(name)) {
            return "";
        }
        try (DiskFile file = disk.open(name, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            file.read(0, bytes);
            return new String(bytes.array(), 0, bytes.position(), UTF_8);
        }
    }

    void write(String name, String text) throws IOException {
        String temporary = name + ".tmp";
        try (DiskFile file = disk.open(temporary, true)) {
            file.setSize(0);
            file.write(0, ByteBuffer.wrap(text.getBytes(UTF_8)));
            file.sync();
        }
        disk.rename(temporary, name);
        disk.syncDirectory("");
    }
}
