package io.zab.spring.internal.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/** Reads a bean, and each {@link GetterProperty} last, because a getter may depend on any other property. */
final class GetterFills extends DelegatingDeserializer {
    /** Inspects a bean whose other properties have been read, and returns the action that fills it. */
    interface Fill {
        Runnable prepare();
    }

    private record Pending(List<Fill> fills) {}

    GetterFills(ValueDeserializer<?> bean) {
        super(bean);
    }

    static void defer(DeserializationContext context, Fill fill) {
        if (context.getAttribute(Pending.class) instanceof Pending pending) {
            pending.fills().add(fill);
        }
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> bean) {
        return new GetterFills(bean);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
        return readAndFill(context, () -> super.deserialize(json, context));
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context, Object bean) {
        return readAndFill(context, () -> super.deserialize(json, context, bean));
    }

    private static Object readAndFill(DeserializationContext context, Supplier<Object> read) {
        Object enclosing = context.getAttribute(Pending.class);
        List<Fill> fills = new ArrayList<>();
        context.setAttribute(Pending.class, new Pending(fills));
        try {
            Object bean = read.get();
            // All are prepared first, so that one fill is not mistaken for the work of a setter.
            fills.stream().map(Fill::prepare).toList().forEach(Runnable::run);
            return bean;
        } finally {
            context.setAttribute(Pending.class, enclosing);
        }
    }
}
