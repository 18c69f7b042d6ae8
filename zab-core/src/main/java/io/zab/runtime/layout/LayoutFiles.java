package io.zab.runtime.layout;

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
    public @Nullable String refusal(List<? extends MountCodec> mounts, String remedy) {
        for (MountCodec mount : mounts) {
            LayoutFile file = mount.layout().isPresent() ? read(mount.id()) : null;
            String refusal =
                    file == null || file.active() == 0 ? null : refusal(mount, file.layout(), file.active(), remedy);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    @Nullable
    String refusal(MountCodec mount, CodecLayout writer, int activeVersion, String remedy) {
        var check = new LayoutCheck(
                "the layout of " + mount.descriptor().label() + " has changed since its version " + activeVersion
                        + " became active",
                "the log",
                "The data is unchanged. " + remedy,
                "delete the file " + nameOf(mount.id()) + " in " + disk.describe());
        return check.refusal(mount.layout().orElseThrow(), writer, activeVersion)
                .orElse(null);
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
    public StoredLayouts readAll() throws IOException {
        List<StoredLayouts.Entry> entries = new ArrayList<>();
        for (String name : disk.list("")) {
            if (!name.matches(PREFIX + "\\d{1,5}")) {
                continue;
            }
            int mount = Integer.parseInt(name.substring(PREFIX.length()));
            LayoutFile file = read(mount);
            CodecLayout announced = file == null ? null : file.announced();
            if (announced != null) {
                entries.add(StoredLayouts.Entry.ofCommands(mount, announced));
            }
            if (file != null && file.active() > 0) {
                entries.add(StoredLayouts.Entry.ofCommands(mount, file.layout().upTo(file.active())));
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
