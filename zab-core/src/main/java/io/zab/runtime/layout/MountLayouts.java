package io.zab.runtime.layout;

import io.zab.codec.CodecLayout;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each mount's {@link LayoutFile} current while a node runs, and checks the activations that the node applies against it.
 * Thread-safe, except where noted.
 */
public final class MountLayouts {
    private final LayoutFiles files;
    private final IntConsumer onChange;
    private final Map<Integer, LayoutFile> known = new ConcurrentHashMap<>();

    /** What {@link #store} has written or found. */
    private final Map<Integer, LayoutFile> stored = new HashMap<>();

    /**
     * @param hasLog false if the directory is empty, so that its files describe nothing
     * @param onChange receives the id of a mount that needs a {@link #store}
     */
    public MountLayouts(LayoutFiles files, List<? extends MountCodec> mounts, boolean hasLog, IntConsumer onChange) {
        this.files = files;
        this.onChange = onChange;
        for (MountCodec mount : mounts) {
            CodecLayout own = mount.layout().orElse(null);
            LayoutFile found = own != null && hasLog ? files.read(mount.id()) : null;
            if (own != null && found != null) {
                stored.put(mount.id(), found);
                // An older release stops at the activation, and must not hide that version's components from the next.
                known.put(mount.id(), mount.descriptor().version() < found.active() ? found : found.withLayout(own));
            } else if (own != null) {
                known.put(mount.id(), new LayoutFile(own, 0, null));
            }
        }
    }

    /** Stores the layouts of a release that starts. Call it before the node's threads run. */
    public void storeAll(List<? extends MountCodec> mounts) {
        for (MountCodec mount : mounts) {
            if (has(mount.id())) {
                store(mount.id());
            } else {
                files.delete(mount.id()); // It would be outdated when the mount next has a record codec.
            }
        }
    }

    /** Writes the mount's file if it has changed. Log thread. */
    public void store(int mount) {
        LayoutFile file = known.get(mount);
        if (file != null && !file.equals(stored.put(mount, file))) {
            files.write(mount, file);
        }
    }

    /** Returns the layouts of the commands that this node has applied, as a snapshot stores them. */
    public byte[] encodeActive() throws IOException {
        List<StoredLayouts.Entry> entries = new ArrayList<>();
        known.forEach((mount, file) -> {
            if (file.active() > 0) {
                entries.add(StoredLayouts.Entry.ofCommands(mount, file.layout().upTo(file.active())));
            }
        });
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new StoredLayouts(entries).write(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    /** Returns whether this release has only added to an earlier result of {@link #encodeActive}, and so reads all its commands. */
    public boolean extendsAll(byte[] encoded) throws IOException {
        for (StoredLayouts.Entry earlier : StoredLayouts.decode(encoded).entries()) {
            LayoutFile now = known.get(earlier.mount());
            if (now != null
                    && !(now.layout().misreadingsOf(earlier.layout()).isEmpty()
                            && Set.copyOf(StoredLayouts.contentOf(now.layout()))
                                    .containsAll(StoredLayouts.contentOf(earlier.layout())))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the mount's codec has a layout. */
    public boolean has(int mount) {
        return known.containsKey(mount);
    }

    /** Returns whether the mount has a layout, and this node has never applied the activation of this version. */
    public boolean isNew(int mount, int version) {
        LayoutFile file = known.get(mount);
        return file != null && file.active() < version;
    }

    /** The node has applied all earlier activations, and is about to announce its own version. It must store that first. */
    public void beforeAnnouncement(int mount) {
        known.computeIfPresent(mount, (_, file) -> file.withAnnounced(file.layout()));
    }

    /** An empty node is about to copy the log of a leader with this layout. */
    public void expect(int mount, CodecLayout leaders) {
        update(mount, file -> file.withAnnounced(leaders));
    }

    /** The mount has passed {@link #refusal}, and has read all data up to the activation. */
    public void onActive(int mount, int version) {
        update(mount, file -> file.withActive(version));
    }

    private void update(int mount, UnaryOperator<LayoutFile> change) {
        LayoutFile before = known.get(mount);
        if (before != null && !before.equals(known.computeIfPresent(mount, (_, file) -> change.apply(file)))) {
            onChange.accept(mount);
        }
    }

    /** Returns why the mount must not apply the activation of this version, or null. */
    public @Nullable String refusal(MountCodec mount, int version, String remedy) {
        LayoutFile file = known.get(mount.id());
        CodecLayout announced = file == null || version <= file.active() ? null : file.announced();
        return announced == null ? null : files.refusal(mount, announced, version, remedy);
    }
}
