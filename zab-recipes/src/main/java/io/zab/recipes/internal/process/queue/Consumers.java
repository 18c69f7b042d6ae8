package io.zab.recipes.internal.process.queue;

import io.zab.NodeClosedException;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.queue.QueueConsumer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The consumers of one node that have not finished stopping. All methods run under the monitor. */
public final class Consumers implements StateListener {
    private final RecipeProcess process;
    private final Set<ConsumerLoop<?>> running = new LinkedHashSet<>();
    private int version;

    public Consumers(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    public List<QueueConsumer> in(Scope scope) {
        return List.copyOf(covered(scope));
    }

    private List<ConsumerLoop<?>> covered(Scope scope) {
        return running.stream().filter(consumer -> scope.covers(consumer.scope)).toList();
    }

    public void stopWithDefault(Scope scope, Duration timeout) {
        for (ConsumerLoop<?> consumer : covered(scope)) {
            if (consumer.options.hasCloseTimeout()) {
                consumer.beginStop();
            } else {
                consumer.stopWithin(timeout);
            }
        }
    }

    public void stopWithin(Scope scope, Duration timeout) {
        covered(scope).forEach(consumer -> consumer.stopWithin(timeout));
    }

    public List<CompletableFuture<Void>> drain() {
        return covered(Scope.NODE).stream().map(ConsumerLoop::drain).toList();
    }

    void add(ConsumerLoop<?> consumer) {
        process.requireOpen();
        running.add(consumer);
    }

    void remove(ConsumerLoop<?> consumer) {
        // A closing node fails the claims first. The consumer stays for onClose, as a handler may have no claim.
        if (!process.isClosed()) {
            running.remove(consumer);
        }
    }

    @Override
    public void afterRecord() {
        if (version < process.host().activeVersion()) {
            version = process.host().activeVersion();
            List.copyOf(running).forEach(ConsumerLoop::replaceOutdatedTakes);
        }
    }

    @Override
    public void onClose(NodeClosedException closed) {
        running.forEach(ConsumerLoop::onNodeClosed);
        running.clear();
    }
}
