package io.zab.runtime.layout;

import io.zab.Codec;
import io.zab.codec.CodecLayout;
import io.zab.protocol.control.MountVersion;
import java.util.Optional;

/** The part of a mount that its layouts depend on. */
public interface MountCodec {
    int id();

    MountVersion descriptor();

    Codec<?> codec();

    /** Returns the layout of the mount's commands, if it has a record codec. */
    default Optional<CodecLayout> layout() {
        return CodecLayout.of(codec());
    }
}
