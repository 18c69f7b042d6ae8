package io.zab.embedded;

import io.zab.recipes.job.JobRunner;
import io.zab.recipes.queue.QueueConsumer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Remembers the consumers and job runners of a {@link Zab}, so that they can finish before its node closes. */
final class BackgroundWork {
    /** The recipes keep a running one reachable, so only closed ones are dropped. Guarded by this. */
    private final Map<Object, Boolean> started = new WeakHashMap<>();

    /** Returns a handle that behaves like {@code handle}, and remembers what its methods start. */
    @SuppressWarnings("ReferenceEquality") // A handle equals only itself.
    <T> T track(Class<T> type, T handle) {
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            }
            try {
                return remember(method.invoke(handle, arguments));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private @Nullable Object remember(@Nullable Object result) {
        if (result instanceof QueueConsumer || result instanceof JobRunner) {
            synchronized (this) {
                started.put(result, true);
            }
        }
        return result;
    }

    /** Stops all of them before it waits for any, so that their timeouts run together. */
    void finish() {
        List<Object> all;
        synchronized (this) {
            all = new ArrayList<>(started.keySet());
        }
        List<Runnable> waits = new ArrayList<>();
        for (Object each : all) {
            if (each instanceof QueueConsumer consumer) {
                var unused = consumer.stop();
                waits.add(consumer::close);
            } else if (each instanceof JobRunner runner) {
                var unused = runner.stop();
                waits.add(runner::close);
            }
        }
        waits.forEach(Runnable::run);
    }
}
