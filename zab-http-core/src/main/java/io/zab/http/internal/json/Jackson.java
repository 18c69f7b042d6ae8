package io.zab.http.internal.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.jr.ob.JSON;
import tools.jackson.jr.ob.JacksonJrExtension;
import tools.jackson.jr.ob.api.ExtensionContext;
import tools.jackson.jr.ob.api.ReaderWriterProvider;
import tools.jackson.jr.ob.api.ValueWriter;
import tools.jackson.jr.ob.impl.JSONWriter;

/** Configures Jackson. It loads on first use, so a command that prints no JSON does not pay for it. */
final class Jackson {
    private static final int DEPTH_MAX = 64;

    static final JSON MAPPER = JSON.builder(factory())
            .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
            .disable(JSON.Feature.HANDLE_JAVA_BEANS, JSON.Feature.USE_DEFERRED_MAPS)
            .register(new JacksonJrExtension() {
                @Override
                protected void register(ExtensionContext context) {
                    context.insertProvider(new FiniteNumbers());
                }
            })
            .build();

    private Jackson() {}

    private static JsonFactory factory() {
        return JsonFactory.builder()
                // The output may go to a terminal that supports only ASCII.
                .highestNonEscapedChar(127)
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(DEPTH_MAX)
                        .build())
                .build();
    }

    /** Writes NaN and infinity as null. Jackson would write them as strings. */
    private static final class FiniteNumbers extends ReaderWriterProvider implements ValueWriter {
        @Override
        public @Nullable ValueWriter findValueWriter(JSONWriter writer, Class<?> type) {
            return type == Double.class || type == Float.class ? this : null;
        }

        @Override
        public void writeValue(JSONWriter writer, JsonGenerator out, Object value) {
            if (Double.isFinite(((Number) value).doubleValue())) {
                out.writeNumber(value.toString());
            } else {
                out.writeNull();
            }
        }

        @Override
        public Class<?> valueType() {
            return Number.class;
        }
    }
}
