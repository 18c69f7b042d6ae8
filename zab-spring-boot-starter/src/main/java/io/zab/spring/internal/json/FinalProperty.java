package io.zab.spring.internal.json;

import org.springframework.util.ObjectUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.exc.InvalidFormatException;

/** Reads a final field that the application's mapper skips. It may hold a constant that Jackson can only write. */
final class FinalProperty extends SettableBeanProperty.Delegating {
    FinalProperty(SettableBeanProperty property) {
        super(property);
    }

    @Override
    protected SettableBeanProperty withDelegate(SettableBeanProperty property) {
        return new FinalProperty(property);
    }

    /** Makes Jackson create the bean before it reads this property. */
    @Override
    public boolean isMerging() {
        return true;
    }

    @Override
    public void deserializeAndSet(JsonParser json, DeserializationContext context, Object bean) {
        try (JsonParser value = context.bufferAsCopyOfValue(json).asParserOnFirstToken(context)) {
            delegate.deserializeAndSet(value, context, bean);
        } catch (JacksonException e) {
            // An empty collection is no constant, and would arrive without the elements that were sent.
            if (e instanceof InvalidFormatException
                    || (getType().isContainerType()
                            && ObjectUtils.isEmpty(getMember().getValue(bean)))) {
                throw e;
            }
        }
    }
}
