package io.zab.runtime.mount;

import io.zab.Codec;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.MountCodec;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a {@link io.zab.Mount} that the runtime needs.
 *
 * @param hasListener false for a plain typed state machine, whose listener does nothing
 * @param attach connects the mount to its node, before the node's threads start
 */
public record MountSpec(
        int id,
        String name,
        int version,
        Codec<?> codec,
        TypedStateMachine<?, ?> machine,
        MountListener listener,
        boolean hasListener,
        Consumer<MountHost> attach)
        implements MountCodec {
    @Override
    public MountVersion descriptor() {
        return new MountVersion(id, name, version);
    }

    /** Returns the highest version that becomes active without a request. */
    public MountVersion automatic() {
        return new MountVersion(id, name, Math.max(1, Math.min(version, listener.automaticVersionMax())));
    }

    Object decode(Transaction transaction) throws IOException {
        return codec.decodePayload(transaction.payload().duplicate());
    }

    @SuppressWarnings("unchecked") // Mount ties the codec to the state machine's command type.
    @Nullable
    Object apply(Object command, Transaction transaction) {
        return ((TypedStateMachine<Object, ?>) machine).apply(command, transaction);
    }
}
