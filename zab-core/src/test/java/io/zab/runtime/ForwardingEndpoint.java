package io.zab.runtime;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import java.util.function.Supplier;

/** Forwards only the abstract methods, like a minimal transport, so the optional ones keep their defaults. */
class ForwardingEndpoint implements Endpoint {
    private final Supplier<Endpoint> target;

    ForwardingEndpoint(Supplier<Endpoint> target) {
        this.target = target;
    }

    @Override
    public void send(PeerId to, long link, Message message) {
        target.get().send(to, link, message);
    }

    @Override
    public void disconnect(PeerId peer, long link, String reason) {
        target.get().disconnect(peer, link, reason);
    }

    @Override
    public void close() {
        target.get().close();
    }
}
