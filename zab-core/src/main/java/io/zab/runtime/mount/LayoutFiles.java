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

/** Reads and writes the {@link LayoutFile} of each mount. A file that cannot be used fails no start. */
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
     * Returns why these mounts must not read the directory's log, or null. It changes no file, and covers the versions that the
     * node has seen active. {@link MountLayouts} checks any other at its activation.
     *
     * @param remedy what to do if the change is a mistake
     */
    public @Nullable String refusal(List<MountSpec> mounts, String remedy) {
        for (MountSpec mount : mounts) {
            LayoutFile file = CodecLayout.of(mount.codec()).isPresent() ? read(mount.id()) : null;
            String refusal =
                    file == null || file.active() == 0 ? null : refusal(mount, file.layout(), file.active(), remedy);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    @Nullable
    String refusal(MountSpec mount, CodecLayout writer, int activeVersion, String remedy) {
        List<String> changes = CodecLayout.of(mount.codec()).orElseThrow().misreadingsOfData(writer, activeVersion);
        if (changes.isEmpty()) {
            return null;
        }
        return "the layout of " + mount.descriptor().label() + " has changed since its version " + activeVersion
                + " became active, so this release would misread the log. The data is unchanged. " + remedy + ". "
                + String.join(". ", changes) + ". If this release is the correct one, delete the file "
                + nameOf(mount.id()) + " in " + disk.describe();
    }

    /** Returns null if the mount's file is missing, malformed or unreadable. */
    @Nullable
    LayoutFile read(int mount) {
        try {
            return LayoutFile.parse(readText(nameOf(mount)));
        } catch (IOException e) {
            warnOfError(nameOf(mount), e);
            return null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    void write(int mount, LayoutFile content) {
        String name = nameOf(mount);
        String temporary = name + ".tmp";
        try {
            try (DiskFile file = disk.open(temporary, true)) {
                file.setSize(0);
                file.write(0, ByteBuffer.wrap(content.toText().getBytes(UTF_8)));
                file.sync();
            }
            disk.rename(temporary, name);
            disk.syncDirectory("");
        } catch (IOException e) {
            warnOfError(name, e);
        }
    }

    void delete(int mount) {
        String name = nameOf(mount);
        try {
            if (disk.exists(name)) {
                disk.delete(name);
            }
        } catch (IOException e) {
            warnOfError(name, e);
        }
    }

    /** Returns the layouts that the commands in the log can have: for each mount the announced one, and the active one. */
    StoredLayouts readAll() throws IOException {
        List<StoredLayouts.Entry> entries = new ArrayList<>();
        for (String name : disk.list("")) {
            if (!name.matches(PREFIX + "\\d{1,5}")) {
                continue;
            }
            int mount = Integer.parseInt(name.substring(PREFIX.length()));
            LayoutFile file = read(mount);
            CodecLayout announced = file == null ? null : file.announced();
            if (announced != null) {
                entries.add(new StoredLayouts.Entry(mount, "", announced));
            }
            if (file != null && file.active() > 0) {
                entries.add(new StoredLayouts.Entry(mount, "", file.layout().upTo(file.active())));
            }
        }
        return new StoredLayouts(entries);
    }

    static String nameOf(int mount) {
        return PREFIX + mount;
    }

    void warnOfError(String name, IOException e) {
        warnings.accept("cannot use the file " + name + " in " + disk.describe() + ": " + e
                + ". Check the disk and its free space, or a changed layout may go unnoticed");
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
}
