package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.control.MountVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** Gives the snapshot fuzz test access to the package-private framing of snapshot format 2. */
public final class SampleSections {
    private SampleSections() {}

    /** Returns a state with two sections of two pieces each. */
    public static byte[] write() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(2);
        for (int id = 1; id <= 2; id++) {
            new MountVersion(id, "locks", 1).write(out);
            SnapshotSection.Writer section = new SnapshotSection.Writer(out);
            section.writeLong(id);
            section.flush();
            section.writeByte(id);
            section.finish();
        }
        return bytes.toByteArray();
    }

    /** Reads all sections, and returns false if that ends with an {@link IOException}. */
    public static boolean read(byte[] state) {
        SnapshotSection.Source source = () -> new DataInputStream(new ByteArrayInputStream(state));
        SnapshotSection.Lengths lengths = new SnapshotSection.Lengths(source);
        try (DataInputStream in = source.open()) {
            int count = in.readInt();
            for (int i = 0; i < count; i++) {
                MountVersion.read(in);
                SnapshotSection.Reader section = new SnapshotSection.Reader(in, lengths, i);
                int announced = section.available();
                assertThat(section.readAllBytes()).hasSize(announced);
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
