package io.zab.spring.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.io.Serial;
import java.time.Month;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ext.javatime.ser.MonthSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.StdScalarSerializer;

/** Writes a month by its name, which every mapper reads. Its number would count from 0 or from 1, as the reader prefers. */
final class MonthNames extends StdScalarSerializer<Month> {
    static final SimpleModule MODULE =
            new SimpleModule(MonthNames.class.getName()).setSerializerModifier(new Modifier());

    private static final class Modifier extends ValueSerializerModifier {
        @Serial
        private static final long serialVersionUID = 1;

        @Override
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier type, ValueSerializer<?> serializer) {
            return serializer.equals(MonthSerializer.INSTANCE) ? new MonthNames() : serializer;
        }
    }

    private MonthNames() {
        super(Month.class);
    }

    /** Keeps a format that the application has chosen. */
    @Override
    public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
        JsonFormat.Value format = findFormatOverrides(context, property, Month.class);
        return format.hasPattern() || format.hasShape()
                ? MonthSerializer.INSTANCE.createContextual(context, property)
                : this;
    }

    @Override
    public void serialize(Month month, JsonGenerator json, SerializationContext context) {
        json.writeString(month.name());
    }
}
