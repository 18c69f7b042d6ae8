package io.zab.protocol.control;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One version of a mount. It is the payload of announcements and activations, and the head of a snapshot section.
 *
 * <pre>
 *   short id    short length of the name    name in ASCII    int version
 * </pre>
 */
public record MountVersion(int id, String name, int version) {
    /** The higher ids belong to zab's own modules. */
    public static final int APPLICATION_ID_MAX = 255;

    /** The state machine with mount id 0, which has neither a name nor versions. */
    public static final MountVersion APPLICATION = new MountVersion(0, "", 1);

    /** The mount id of activation records. */
    public static final int ACTIVATION_MOUNT = 65_535;

    /**
     * The step after which the records may write format 2 of their commands (rule C17). It has no state machine, and every node
     * and offline replay knows it. Only an older release shows the name, when it refuses the step.
     */
    public static final MountVersion RECORD_FORMAT =
            new MountVersion(65_534, "record format; needs zab 0.19.0 or later", 2);

    /** The version with which an observer replies that it lacks a mount and will skip its records. */
    public static final int SKIPS = 0;

    public void write(DataOutput out) throws IOException {
        out.writeShort(id);
        out.writeUTF(name);
        out.writeInt(version);
    }

    public static MountVersion read(DataInput in) throws IOException {
        return new MountVersion(in.readUnsignedShort(), in.readUTF(), in.readInt());
    }

    public static void writeAll(List<MountVersion> all, DataOutput out) throws IOException {
        out.writeInt(all.size());
        for (MountVersion each : all) {
            each.write(out);
        }
    }

    public static List<MountVersion> readAll(DataInput in) throws IOException {
        List<MountVersion> all = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            all.add(read(in));
        }
        return all;
    }

    public boolean isSameMount(MountVersion other) {
        return id == other.id && name.equals(other.name);
    }

    public boolean isRecordFormat() {
        return id == RECORD_FORMAT.id;
    }

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    public static MountVersion decode(ByteBuffer payload) throws IOException {
        byte[] bytes = new byte[payload.remaining()];
        payload.duplicate().get(bytes);
        return read(new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    public String label() {
        return isRecordFormat() ? "the records' command format" : "mount " + id + " (\"" + name + "\")";
    }
}
