package io.zab.runtime.record;

import io.zab.Codec;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.codec.CodecLayout;
import io.zab.codec.MapLayout;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.mount.SnapshotParts;
import io.zab.storage.Backup;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record in a backup, which is read without the application's classes.
 *
 * @param id that of its mount
 * @param layout the latest of its highest version
 */
public record BackedUpRecord(int id, String name, CodecLayout layout) {
    /** Returns the records of a backup without loading them. */
    public static List<BackedUpRecord> allIn(Backup backup) throws IOException {
        Map<Integer, String> names = new TreeMap<>();
        Map<Integer, CodecLayout> layouts = new HashMap<>();
        visit(backup, new SnapshotParts.Visitor() {
            @Override
            public void onState(MountVersion mount, DataInputStream state) throws IOException {
                onActivation(mount);
                byte[] start = state.readNBytes(Integer.BYTES);
                if (start.length == Integer.BYTES && ByteBuffer.wrap(start).getInt() == RecordMachine.SNAPSHOT_MAGIC) {
                    onLayout(mount.id(), parse(mount, Codec.strings().read(state)));
                }
            }

            @Override
            public void onActivation(MountVersion mount) {
                names.put(mount.id(), mount.name());
            }

            @Override
            public void onLayout(int mount, CodecLayout layout) {
                if (layout.isOfReplicatedRecord()) {
                    layouts.merge(
                            mount, layout, (old, next) -> old.highestVersion() > next.highestVersion() ? old : next);
                }
            }
        });
        return names.entrySet().stream()
                .flatMap(mount -> Stream.ofNullable(layouts.get(mount.getKey()))
                        .map(layout -> new BackedUpRecord(mount.getKey(), mount.getValue(), layout)))
                .toList();
    }

    private static CodecLayout parse(MountVersion mount, String layout) {
        try {
            return CodecLayout.parse(layout);
        } catch (IllegalArgumentException e) {
            throw new ZabException(
                    "Cannot read the types of " + mount.label() + ": " + e.getMessage()
                            + ". Use the version of zab that wrote the backup",
                    e);
        }
    }

    public List<MapLayout> maps() {
        return MapLayout.of(layout);
    }

    /** Receives each state of the record. */
    public interface Follower {
        /** @param command the one that has led to the state, whether or not it has won; null for the state before the first */
        void onState(RecordImage state, @Nullable Transaction command) throws IOException;
    }

    /** Loads the whole record into the heap. */
    public RecordImage load(Backup backup) throws IOException {
        return replay(backup, (_, _) -> {});
    }

    /** Like {@link #load}, but also shows the states on the way. */
    public RecordImage replay(Backup backup, Follower follower) throws IOException {
        RecordMachine machine = new RecordMachine(layout, () -> {});
        PatchCodec codec = new PatchCodec(layout);
        List<MapLayout> maps = maps();
        Supplier<RecordImage> image = () -> new RecordImage(maps, machine.state(), (_, key) -> key);
        visit(backup, new SnapshotParts.Visitor() {
            @Override
            public void onState(MountVersion mount, DataInputStream state) throws IOException {
                if (mount.id() == id) {
                    machine.restore(state, mount.version());
                    follower.onState(image.get(), null);
                }
            }

            @Override
            public void onCommand(int mount, Transaction command) throws IOException {
                if (mount == id) {
                    var _ = machine.apply(codec.decodePayload(command.payload().duplicate()), command);
                    follower.onState(image.get(), command);
                }
            }
        });
        return image.get();
    }

    private static void visit(Backup backup, SnapshotParts.Visitor visitor) throws IOException {
        SnapshotParts.visit(backup.format(), () -> new DataInputStream(backup.state()), visitor);
    }
}
