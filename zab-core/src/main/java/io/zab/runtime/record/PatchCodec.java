package io.zab.runtime.record;

import io.zab.Codec;
import io.zab.codec.CodecLayout;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The codec of a record's mount. It has the record's layout, so that the node checks that as it does for any commands. */
record PatchCodec(CodecLayout layout) implements Codec<Patch>, CodecLayout.Carrier {
    @Override
    public void write(Patch patch, DataOutput out) throws IOException {
        Codec.bytes().write(encode(patch), out);
    }

    @Override
    public Patch read(DataInput in) throws IOException {
        return decode(Codec.bytes().read(in));
    }

    @Override
    public byte[] encode(Patch patch) {
        return PatchFormat.encode(patch);
    }

    @Override
    public Patch decode(byte[] bytes) throws IOException {
        return decodePayload(ByteBuffer.wrap(bytes));
    }

    @Override
    public Patch decodePayload(ByteBuffer payload) throws IOException {
        return PatchFormat.decode(payload);
    }

    /** The proposer itself holds back the writes that need a higher version. */
    @Override
    public int since(Patch patch) {
        return 1;
    }
}
