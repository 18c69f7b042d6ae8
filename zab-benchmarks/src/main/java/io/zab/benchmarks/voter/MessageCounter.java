package io.zab.benchmarks.voter;

import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the batches, commits and acknowledgements that a zab node sends and receives. */
final class MessageCounter {
    private final LongAdder messages = new LongAdder();

    long messages() {
        return messages.sum();
    }

    /** Returns a transport that behaves like the given one, and counts. */
    Transport wrap(Transport transport) {
        return wrap(Transport.class, transport);
    }

    /** A proxy also passes on the default methods, which a handwritten wrapper would silently miss. */
    private <T> T wrap(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    for (int i = 0; arguments != null && i < arguments.length; i++) {
                        if (arguments[i] instanceof LinkListener listener) {
                            arguments[i] = wrap(LinkListener.class, listener);
                        }
                        count(arguments[i]);
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Endpoint endpoint ? wrap(Endpoint.class, endpoint) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }

    private void count(@Nullable Object argument) {
        if (argument instanceof List<?> list) {
            list.forEach(this::count);
        } else if (argument instanceof Message.Records || argument instanceof Message.Ack) {
            messages.increment();
        }
    }
}
