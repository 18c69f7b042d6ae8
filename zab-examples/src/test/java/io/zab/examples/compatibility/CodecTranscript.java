package io.zab.examples.compatibility;

import io.zab.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;

/** Lists everything that a caller can observe of a type's codec on the value of one seed, for the loaded release. */
public final class CodecTranscript implements BiFunction<Class<?>, Long, List<String>> {
    @Override
    public List<String> apply(Class<?> type, Long seed) {
        List<String> lines = new ArrayList<>();
        try {
            run(codecOf(type), new RandomValues(seed).next(type), new Random(seed), lines);
        } catch (IOException | IllegalArgumentException refusal) {
            lines.add("refused: " + refusal);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return lines;
    }

    @SuppressWarnings("unchecked")
    private static Codec<Object> codecOf(Class<?> type) {
        return (Codec<Object>) Codec.records(type);
    }

    private static void run(Codec<Object> codec, Object value, Random random, List<String> lines) throws IOException {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        lines.add("write: "
                + outcome(() -> {
                    codec.write(value, new DataOutputStream(stream));
                    return stream.toByteArray();
                }));
        byte[] bytes = codec.encode(value);
        lines.add("encode: " + HexFormat.of().formatHex(bytes));
        lines.add("since: " + codec.since(value));
        read(codec, bytes, lines);
        read(codec, Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)), lines);
        read(codec, Arrays.copyOf(bytes, bytes.length + 3), lines);
        for (int i = 0; i < 3 && bytes.length > 0; i++) {
            byte[] corrupt = bytes.clone();
            corrupt[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            read(codec, corrupt, lines);
        }
        // An older and a newer form of a record read each other's bytes.
        read(codecOf(CodecShapes.Original.class), bytes, lines);
        read(codecOf(CodecShapes.Grown.class), bytes, lines);
    }

    private static void read(Codec<Object> codec, byte[] bytes, List<String> lines) {
        lines.add("decode: " + outcome(() -> codec.decode(bytes)));
        lines.add("payload: "
                + outcome(() -> codec.decodePayload(ByteBuffer.wrap(bytes).asReadOnlyBuffer())));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        lines.add("read: " + outcome(() -> List.of(codec.read(in), in.available())));
    }

    private static String outcome(Callable<Object> call) {
        try {
            return describe(call.call());
        } catch (Exception e) {
            // An application cannot name the classes of an internal package, and catches their superclass.
            Class<?> type = e.getClass().getPackageName().equals("io.zab.codec")
                    ? e.getClass().getSuperclass()
                    : e.getClass();
            return type.getName() + ": " + e.getMessage()
                    + (e.getCause() == null ? "" : ", caused by " + e.getCause().getClass());
        }
    }

    /** Unlike {@code toString}, this shows the content of arrays and the class of collections. */
    private static String describe(Object value) throws ReflectiveOperationException {
        List<Object> parts = new ArrayList<>();
        switch (value) {
            case Record _ -> {
                for (RecordComponent component : value.getClass().getRecordComponents()) {
                    Method accessor = component.getAccessor();
                    accessor.setAccessible(true);
                    parts.add(accessor.invoke(value));
                }
            }
            case Map<?, ?> map -> map.forEach((key, entry) -> parts.add(List.of(key, entry)));
            case Collection<?> collection -> parts.addAll(collection);
            case Optional<?> optional -> optional.ifPresent(parts::add);
            default -> {
                return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value.toString();
            }
        }
        List<String> described = new ArrayList<>();
        for (Object part : parts) {
            described.add(describe(part));
        }
        return value.getClass().getName() + described;
    }
}
