package io.zab.runtime.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Codec;
import io.zab.codec.CodecLayout;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The layouts with which a snapshot ends. They decide whether this release may read it with a record codec. Immutable. */
public record StoredLayouts(List<Entry> entries) {
    public static final StoredLayouts NONE = new StoredLayouts(List.of());

    private static final String REMEDY = "Use the release that wrote the data";

    /** @param type the binary name of the codec's class, or null for the mount's commands */
    public record Entry(int mount, @Nullable String type, CodecLayout layout) {
        static Entry ofCommands(int mount, CodecLayout layout) {
            return new Entry(mount, null, layout);
        }

        public static Entry of(int mount, Class<?> type) {
            return new Entry(mount, type.getName(), layoutOf(type));
        }
    }

    public StoredLayouts {
        entries = entries.stream()
                .sorted(Comparator.comparingInt(Entry::mount)
                        .thenComparing(Entry::type, Comparator.nullsFirst(Comparator.<String>naturalOrder())))
                .toList();
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Writes nothing if there are no layouts. */
    public void write(DataOutputStream out) throws IOException {
        if (!isEmpty()) {
            out.writeInt(entries.size());
        }
        for (Entry entry : entries) {
            byte[] text = entry.layout().toString().getBytes(UTF_8);
            out.writeShort(entry.mount());
            out.writeUTF(Objects.requireNonNullElse(entry.type(), ""));
            out.writeInt(text.length);
            out.write(text);
        }
    }

    public static StoredLayouts decode(byte[] encoded) throws IOException {
        return read(new DataInputStream(new ByteArrayInputStream(encoded)));
    }

    /** Reads what {@link #write} wrote at the end of a stream. */
    public static StoredLayouts read(DataInputStream in) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (int left = in.available() > 0 ? in.readInt() : 0; left > 0; left--) {
            int mount = in.readUnsignedShort();
            String type = in.readUTF();
            String text = new String(in.readNBytes(in.readInt()), UTF_8);
            try {
                entries.add(new Entry(mount, type.isEmpty() ? null : type, CodecLayout.parse(text)));
            } catch (IllegalArgumentException _) {
                // A newer zab wrote it, so this version cannot prove a change.
            }
        }
        return new StoredLayouts(entries);
    }

    /** Returns why the mount's {@code restore} must not read the parts of this class that have at most this version. */
    Optional<String> refusal(int mount, Class<?> type, int version) {
        List<Entry> stored =
                entries.stream().filter(entry -> entry.mount() == mount).toList();
        CodecLayout now = layoutOf(type);
        // A renamed record may have taken the name of another one.
        if (stored.stream().anyMatch(entry -> contentOf(entry.layout()).equals(contentOf(now)))) {
            return Optional.empty();
        }
        var check = new LayoutCheck(
                type.getName() + " has changed since the snapshot was written",
                "it",
                REMEDY,
                "pass Codec.records a new record whose only component is a " + type.getSimpleName());
        // A class of another name may read other bytes, however much it resembles a stored one.
        return stored.stream()
                .filter(entry -> type.getName().equals(entry.type()))
                .findFirst()
                .flatMap(entry -> check.refusal(now.conflictsWith(entry.layout(), version)));
    }

    /** Returns why the mount must not decode the commands of this version that follow the snapshot in a salvaged backup. */
    public Optional<String> refusalOfCommands(MountCodec mount, int version) {
        var check = new LayoutCheck(
                "the commands of " + mount.descriptor().label() + " have changed since the salvaged log was written",
                "them",
                REMEDY,
                "delete the file " + LayoutFiles.nameOf(mount.id())
                        + " in the salvaged directory, and salvage it again");
        return mount.layout()
                .flatMap(now -> entries.stream()
                        .filter(entry -> entry.mount() == mount.id())
                        .flatMap(entry -> check.refusal(now, entry.layout(), version).stream())
                        .findFirst());
    }

    /** Omits the first line, which has the record's name. */
    static List<String> contentOf(CodecLayout layout) {
        return layout.toString().lines().skip(1).toList();
    }

    private static CodecLayout layoutOf(Class<?> type) {
        return CodecLayout.of(Codec.records(type)).orElseThrow();
    }
}
