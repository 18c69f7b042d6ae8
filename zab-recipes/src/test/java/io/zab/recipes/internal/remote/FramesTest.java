package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The stored frames of a released protocol version must never change. */
class FramesTest {
    private static Map<String, byte[]> samples(Samples.Chooser chooser) {
        Map<String, byte[]> frames = new LinkedHashMap<>();
        for (Class<?> family : List.of(Frame.class, View.class, Query.class, Result.class)) {
            for (Class<?> type : Samples.recordsOf(family)) {
                frames.put(
                        family.getSimpleName() + "." + type.getSimpleName(),
                        Frames.encode(frameWith(Samples.of(type, "", chooser))));
            }
        }
        return frames;
    }

    private static Frame frameWith(Object value) {
        if (value instanceof View view) {
            return new Frame.Part(List.of(view));
        } else if (value instanceof Query query) {
            return new Frame.Ask(1, true, query);
        }
        return value instanceof Result result ? new Frame.Reply(1, result) : (Frame) value;
    }

    /** It includes the enums, because an older client cannot decode a new constant. */
    static List<String> describeProtocol() {
        Set<String> enums = new TreeSet<>();
        List<String> lines = new ArrayList<>();
        samples((type, _) -> {
                    if (type.isEnum()) {
                        enums.add(type.getSimpleName() + " " + Arrays.toString(type.getEnumConstants()));
                    }
                    return null;
                })
                .forEach((name, bytes) -> lines.add(name + " " + HexFormat.of().formatHex(bytes)));
        lines.addAll(enums);
        return lines;
    }

    @Test
    void framesHaveTheStoredBytesOfEachVersion() throws IOException {
        List<String> stored = new ArrayList<>();
        for (int version = 1; version <= Frame.PROTOCOL; version++) {
            try (var in = getClass().getResourceAsStream("/client-protocol-" + version + ".txt")) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(stored::add);
            }
        }
        assertThat(describeProtocol()).containsExactlyInAnyOrderElementsOf(stored);
        for (byte[] frame : samples((_, _) -> null).values()) {
            assertThat(Frames.encode(Frames.decode(frame))).isEqualTo(frame);
        }
    }

    @Test
    void corruptFrameIsDecodedOrRejectedWithAnIOException() {
        Random random = new Random(1);
        int rejected = 0;
        for (byte[] frame : samples((_, _) -> null).values()) {
            for (int round = 0; round < 100; round++) {
                byte[] corrupt =
                        Arrays.copyOf(frame, round % 5 == 0 ? 1 + random.nextInt(frame.length + 4) : frame.length);
                corrupt[random.nextInt(corrupt.length)] = (byte) (round % 3 == 0 ? 0x7f : random.nextInt());
                try {
                    assertThat(Frames.decode(corrupt)).isNotNull();
                } catch (IOException _) {
                    rejected++;
                }
            }
        }
        assertThat(rejected).isGreaterThan(1000);
    }
}
