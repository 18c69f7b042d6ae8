package io.zab.runtime.mount;

import io.zab.runtime.layout.StoredLayouts;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** What follows the sections of a snapshot. Empty parts are omitted from the end, and a reader ignores further ones. */
record SnapshotEnd(List<PeerKind> kinds, StoredLayouts layouts) {
    void write(DataOutputStream out) throws IOException {
        if (!kinds.isEmpty() || !layouts.isEmpty()) {
            out.writeInt(kinds.size());
        }
        for (PeerKind entry : kinds) {
            entry.write(out);
        }
        layouts.write(out);
    }

    static SnapshotEnd read(InputStream rest) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(rest.readAllBytes()));
        List<PeerKind> kinds = new ArrayList<>();
        for (int left = in.available() > 0 ? in.readInt() : 0; left > 0; left--) {
            kinds.add(PeerKind.read(in));
        }
        return new SnapshotEnd(kinds, StoredLayouts.read(in));
    }
}
