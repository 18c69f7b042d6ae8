package io.zab.runtime.record;

import io.zab.Codec;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NotAppliedException;
import io.zab.codec.MapCodec;
import io.zab.codec.RecordSchema;
import io.zab.concurrent.ZabFuture;
import io.zab.record.state.Patch;
import io.zab.record.state.RecordState;
import io.zab.record.view.ReadObserver;
import io.zab.record.view.Views;
import io.zab.runtime.request.RequestExceptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link io.zab.Replicated}, and ties the record's threads to the life of its node. Thread-safe. */
public final class MountedRecord<S> implements MountListener {
    /** The limit of {@link MountListener#onClosing}, and of the wait for a thread's end. */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Running<S>(RecordHost host, Updater<S> updater, Waiters<S> waiters, Watches watches) {
        List<Worker> workers() {
            return List.of(updater.worker, waiters.worker, watches.worker);
        }
    }

    private final String name;
    private final String label;
    private final RecordSchema<S> schema;
    private final PatchCodec codec;
    private final RecordMachine machine;
    private final OpenWatches watches = new OpenWatches();
    private volatile @Nullable Running<S> running;
    private volatile boolean closing;

    public MountedRecord(String name, Class<S> type) {
        this.name = name;
        this.label = "the record \"" + name + "\"";
        this.schema = RecordSchema.of(type);
        Views.requireKept(schema);
        this.codec = new PatchCodec(schema.layout());
        this.machine = new RecordMachine(codec.layout(), this::onChange);
    }

    public int version() {
        return schema.version();
    }

    RecordSchema<S> schema() {
        return schema;
    }

    RecordHost host() {
        return running().host;
    }

    public Codec<Patch> codec() {
        return codec;
    }

    public RecordMachine machine() {
        return machine;
    }

    /** Returns the latest state. Call it on the apply thread, or without a node. */
    public S view() {
        return Views.of(schema, machine.state(), ReadObserver.NONE);
    }

    /**
     * Returns the latest state at once if the node serves it, and otherwise what {@code queued} does, which waits or fails as any
     * local read. The apply thread publishes each state before it completes a request, so both ways see the same.
     */
    public CompletableFuture<S> readLocal(Supplier<CompletableFuture<S>> queued) {
        Running<S> started = running;
        RecordState head = started == null ? null : ServedState.forLocalRead(machine, started.host.scope());
        if (head == null || closing) {
            return queued.get();
        }
        try {
            return ZabFuture.completed(Views.of(schema, head, ReadObserver.NONE));
        } catch (RuntimeException e) {
            return ZabFuture.failed(e); // The record's constructor has thrown it.
        }
    }

    /** Returns what {@code read} does, unless the caller is a function of this record. Its transaction would not include that read. */
    public <T extends @Nullable Object> CompletableFuture<T> outsideUpdate(Supplier<CompletableFuture<T>> read) {
        Running<S> started = running;
        if (Worker.isInUpdate() && started != null && started.updater.worker.isCurrent()) {
            return ZabFuture.failed(new NotAppliedException(RequestExceptions.NOT_READ + "the function of an update of "
                    + label + " read that record outside its transaction. Use the function's argument instead"));
        }
        return read.get();
    }

    /** @param deadline null for the node's default */
    public CompletableFuture<@Nullable Object> update(
            Function<? super S, ? extends @Nullable Object> function, @Nullable Duration deadline) {
        Running<S> started = running();
        return started.updater.submit(function, deadline != null ? deadline : started.host.proposeTimeout());
    }

    public CompletableFuture<@Nullable Object> await(
            Function<? super S, ? extends Optional<?>> condition, Duration deadline) {
        return outsideUpdate(() -> running().waiters.submit(condition, deadline));
    }

    public AutoCloseable watch(
            Function<? super S, ? extends Map<?, ?>> selector, BiConsumer<Object, Optional<Object>> listener) {
        Views.Selection selection = Views.select(schema, selector);
        Watch watch = new Watch(schema.maps().get(selection.map()), selection, listener);
        long number = watches.open(watch);
        startWatches();
        return () -> {
            watches.close(number);
            if (running instanceof Running<S> started) {
                started.watches.worker.wake();
            }
        };
    }

    private void startWatches() {
        Running<S> started = running;
        if (started != null && !watches.isEmpty()) {
            started.watches.worker.start();
            started.watches.worker.wake();
        }
    }

    private Running<S> running() {
        Running<S> started = running;
        if (started == null) {
            throw new IllegalStateException("No node has been started with " + label
                    + ". Pass its mount() to ZabNodeBuilder.mount, then call start()");
        }
        return started;
    }

    private void onChange() {
        Running<S> started = running;
        if (started != null) {
            started.updater.onChange();
            started.waiters.onChange();
            started.watches.onChange();
        }
    }

    // ---- The node's events

    @Override
    public boolean hasSessions() {
        return false;
    }

    @Override
    public void onStart(MountHost mountHost) {
        RecordHost host = (RecordHost) mountHost;
        host.heap().add(name, schema.maps().stream().map(MapCodec::name).toList(), machine::head);
        ServedState served = new ServedState(machine, host.scope().board());
        Running<S> started = new Running<>(
                host,
                new Updater<>(host, name, label, schema, machine),
                new Waiters<>(host, name, label, schema, served),
                new Watches(host, name, label, watches, served));
        running = started;
        started.updater.worker.start();
        startWatches();
    }

    @Override
    public void onClosing() {
        closing = true;
        Running<S> started = running();
        started.waiters.close();
        started.updater.close(System.nanoTime() + CLOSE_NANOS);
    }

    @Override
    public void onFatalError(Throwable cause) {
        stop(running());
    }

    @Override
    public void onClosed() {
        Running<S> started = running;
        if (started == null) {
            return; // An earlier mount has failed the start.
        }
        stop(started);
        long until = System.nanoTime() + CLOSE_NANOS;
        started.workers().forEach(worker -> worker.awaitEnd(until));
        if (!started.host.isApplicationThread()) {
            started.host.callbacks().awaitIdle(until);
        }
    }

    private void stop(Running<S> started) {
        watches.closeAll();
        started.workers().forEach(Worker::close);
        started.host.callbacks().deadlines().abortAll();
    }
}
