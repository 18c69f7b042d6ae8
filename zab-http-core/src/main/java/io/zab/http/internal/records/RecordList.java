package io.zab.http.internal.records;

import io.zab.codec.LayoutNode;
import io.zab.codec.LayoutValues;
import io.zab.codec.LayoutValues.Variant;
import io.zab.codec.MapLayout;
import io.zab.heap.RecordCounts;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.json.Json;
import io.zab.runtime.record.RecordEntries;
import io.zab.runtime.record.RecordImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The response of {@code GET /records}: names, types, sizes and this node's counts, but no key or value. */
final class RecordList {
    private RecordList() {}

    /**
     * @param limitBytes {@code Long.MAX_VALUE} if it is unknown
     * @param token null on a node without tokens
     */
    static Map<String, @Nullable Object> of(
            List<RecordEntries<?>> records, long limitBytes, Gate.@Nullable Token token) {
        return Json.object(
                "limitBytes",
                limitBytes == Long.MAX_VALUE ? null : limitBytes,
                "records",
                records.stream()
                        .filter(record -> token == null || token.mayList(record.name()))
                        .map(record -> describe(record, token))
                        .toList());
    }

    private static Map<String, @Nullable Object> describe(RecordEntries<?> record, Gate.@Nullable Token token) {
        RecordImage image = record.peek();
        RecordCounts counts = record.counts();
        Map<String, Long> updates = new LinkedHashMap<>();
        for (RecordCounts.Outcome outcome : RecordCounts.Outcome.values()) {
            updates.put(outcome.label(), counts.updates(outcome));
        }
        return Json.object(
                "name", record.name(),
                "version", record.version(),
                "activeVersion", record.activeVersion(),
                "mayRead", token != null && token.mayRead(record.name()),
                "mayWrite", token != null && token.mayWrite(record.name()),
                "updates", updates,
                "functionRuns", counts.runs(),
                "functionSeconds", counts.runNanos() / 1e9,
                "maps",
                        record.maps().stream()
                                .map(map -> describe(map, image, counts))
                                .toList());
    }

    private static Map<String, @Nullable Object> describe(MapLayout map, RecordImage image, RecordCounts counts) {
        EntryJson json = new EntryJson(map);
        LayoutNode value = map.valueType();
        return Json.object(
                "name",
                map.name(),
                "kind",
                value == null ? "set" : "map",
                "key",
                signatureOf(map.keyType()),
                "value",
                value == null ? null : signatureOf(value),
                "keyForm",
                json.hasTextKeys() ? "text" : "json",
                "prefix",
                json.prefixForm(),
                "exampleKey",
                exampleJson(map.keyType()),
                "exampleValue",
                value == null ? "true" : exampleJson(value),
                "entries",
                image.size(map),
                "bytes",
                image.heapBytes(map),
                "conflicts",
                counts.conflicts(map.position()));
    }

    private static String signatureOf(LayoutNode type) {
        return !type.kind().equals(LayoutNode.RECORD)
                ? type.typeName()
                : type.children().stream()
                        .map(component -> component.typeName() + " " + component.label())
                        .collect(Collectors.joining(", ", type.name() + "(", ")"));
    }

    private static String exampleJson(LayoutNode type) {
        return EntryJson.text(out -> ValueWriter.write(type, exampleOf(type), out));
    }

    private static Object exampleOf(LayoutNode type) {
        return switch (type.kind()) {
            case LayoutNode.RECORD ->
                type.children().stream().map(RecordList::exampleOf).toList();
            case LayoutNode.SEALED ->
                new Variant(
                        type.children().getFirst(), exampleOf(type.children().getFirst()));
            default -> Scalars.isString(type) ? Scalars.exampleOf(type) : LayoutValues.emptyOf(type);
        };
    }
}
