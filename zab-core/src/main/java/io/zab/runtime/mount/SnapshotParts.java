package io.zab.runtime.mount;

import io.zab.Transaction;
import io.zab.codec.CodecLayout;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.StoredLayouts;
import java.io.DataInputStream;
import java.io.IOException;

/** Reads the parts of a backup in the order in which a restore would, without any state machine. */
public final class SnapshotParts {
    private SnapshotParts() {}

    /** Receives the parts of all mounts. */
    public interface Visitor {
        /** It need not read the whole state. */
        default void onState(MountVersion mount, DataInputStream state) throws IOException {}

        default void onActivation(MountVersion mount) {}

        default void onCommand(int mount, Transaction command) throws IOException {}

        /** Follows the commands that it describes. A mount may have several. */
        default void onLayout(int mount, CodecLayout layout) {}
    }

    public static void visit(int format, SnapshotSection.Source source, Visitor visitor) throws IOException {
        if (format == 1) {
            return;
        }
        boolean deferred = format == DeferredReplay.SNAPSHOT_FORMAT;
        SnapshotSection.Lengths lengths = new SnapshotSection.Lengths(source);
        try (DataInputStream in = source.open()) {
            int sections = in.readInt();
            for (int index = 0; index < sections; index++) {
                MountVersion head = MountVersion.read(in);
                SnapshotSection.Reader section = new SnapshotSection.Reader(in, lengths, index);
                if (deferred) {
                    visit(head.version(), () -> lengths.open(0), visitor);
                } else {
                    visitor.onState(head, new DataInputStream(section));
                }
                section.skipRest();
            }
            if (deferred) {
                visitLog(in, visitor);
            }
        }
    }

    private static void visitLog(DataInputStream in, Visitor visitor) throws IOException {
        for (int mount = in.readInt(); mount != DeferredReplay.END; mount = in.readInt()) {
            Transaction transaction = DeferredReplay.readTransaction(in);
            if (mount == MountVersion.ACTIVATION_MOUNT) {
                visitor.onActivation(MountVersion.decode(transaction.payload()));
            } else {
                visitor.onCommand(mount, transaction);
            }
        }
        StoredLayouts.read(in).entries().forEach(entry -> visitor.onLayout(entry.mount(), entry.layout()));
    }
}
