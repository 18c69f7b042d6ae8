package io.zab.runtime.mount;

import io.zab.PeerId;
import io.zab.protocol.control.MachineKind;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** A snapshot's entry for the kind that a peer has announced. */
record PeerKind(PeerId peer, MachineKind kind) {
    void write(DataOutput out) throws IOException {
        out.writeShort(peer.value());
        out.writeUTF(kind.name());
        out.writeInt(1); // The format has a version here, which no reader uses.
    }

    static PeerKind read(DataInput in) throws IOException {
        PeerKind entry = new PeerKind(PeerId.of(in.readUnsignedShort()), MachineKind.parse(in.readUTF()));
        in.readInt();
        return entry;
    }
}
