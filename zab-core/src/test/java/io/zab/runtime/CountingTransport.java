package io.zab.runtime;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Wraps a transport to count sent messages by type, and can hold back messages of one type. */
final class CountingTransport implements Transport {
    private final Transport delegate;
    private final Map<Class<?>, AtomicLong> sent = new ConcurrentHashMap<>();
    private final Map<PeerId, AtomicLong> recordBytes = new ConcurrentHashMap<>();
    private final AtomicLong pressingAcks = new AtomicLong();
    private final List<Runnable> kept = new ArrayList<>();
    private @Nullable Class<? extends Message> keeping;

    CountingTransport(Transport delegate) {
        this.delegate = delegate;
    }

    /** The number of messages sent, including those held back. */
    long sent(Class<? extends Message> kind) {
        AtomicLong count = sent.get(kind);
        return count == null ? 0 : count.get();
    }

    /** The number of heartbeat replies that have reported a pressing write. */
    long pressingAcks() {
        return pressingAcks.get();
    }

    /** The total size of the batches sent to a peer. */
    long recordBytes(int to) {
        AtomicLong bytes = recordBytes.get(PeerId.of(to));
        return bytes == null ? 0 : bytes.get();
    }

    synchronized void holdBack(Class<? extends Message> kind) {
        keeping = kind;
    }

    /** Sends the held messages and stops holding. */
    synchronized void release() {
        keeping = null;
        kept.forEach(Runnable::run);
        kept.clear();
    }

    private synchronized void pass(PeerId to, Message message, Runnable send) {
        if (message instanceof Message.Records records && records.batch() != null) {
            recordBytes
                    .computeIfAbsent(to, _ -> new AtomicLong())
                    .addAndGet(records.batch().lengthBytes());
        }
        if (message instanceof Message.HeartbeatAck ack && ack.pressing()) {
            pressingAcks.incrementAndGet();
        }
        sent.computeIfAbsent(message.getClass(), _ -> new AtomicLong()).incrementAndGet();
        if (message.getClass() == keeping) {
            kept.add(send);
        } else {
            send.run();
        }
    }

    @Override
    public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
        return open(hello, addresses, listener, 1);
    }

    @Override
    public Endpoint open(
            Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener, int level) {
        Endpoint endpoint = delegate.open(hello, addresses, listener, level);
        return new ForwardingEndpoint(() -> endpoint) {
            @Override
            public void send(PeerId to, long link, Message message) {
                pass(to, message, () -> endpoint.send(to, link, message));
            }
        };
    }

    @Override
    public void close() {
        delegate.close();
    }
}
