package io.zab.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.transport.Hello;
import io.zab.transport.netty.Samples;
import io.zab.transport.netty.Wiring;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Pins the bytes of every message, because peers of different versions must interoperate. After an intended change, run
 * with {@code -Dframes.regenerate} and review the diff. Existing encodings must remain readable.
 */
public class WireFormatTest {
    private static final Path GOLDEN = Path.of("src/test/resources/frames.txt");
    /** For a longer frame, only its beginning and a digest are stored. */
    private static final int WHOLE_BYTES_MAX = 2048;

    private static final int LINE_BYTES = 48;

    /** Names each sample by its type and its index within that type, so that appending one renames no other. */
    private static Map<String, Message> samples() {
        Map<String, Message> samples = new LinkedHashMap<>();
        Map<String, Integer> counts = new TreeMap<>();
        for (Message message : Samples.all()) {
            String kind = message.getClass().getSimpleName();
            samples.put(kind + " " + counts.merge(kind, 1, Integer::sum), message);
        }
        return samples;
    }

    private static Hello hello(boolean formed) {
        return new Hello(
                "orders",
                Samples.peers(1, 2, 3),
                Samples.SENDER,
                new Opening(
                        new StorageId(Samples.uuid(3)),
                        new BootId(Samples.uuid(5)),
                        new Promise(4, PeerId.of(2)),
                        Zxid.of(3, 17)),
                formed ? new FormationId(Samples.uuid(1)) : null,
                1 << 20,
                Duration.ofMillis(100),
                Duration.ofSeconds(1));
    }

    /** The hello as an endpoint sends it, but with a fixed release. */
    private static byte[] completeHello() {
        Wire.Frame.Builder frame = HelloCodec.encode(hello(true), 7, "a:1", null).toBuilder();
        frame.getHelloBuilder().setRelease("0.16.0");
        return Wiring.bytes(frame.build());
    }

    @Test
    void helloNamesTheReleaseInThePom() throws IOException {
        String release = HelloCodec.encode(hello(true), 7, "", null).getHello().getRelease();

        assertThat(Path.of("pom.xml")).content().contains("<version>" + release + "</version>");
    }

    @Test
    void frameBytesMatchTheGoldenFile() throws Exception {
        StringBuilder frames = new StringBuilder();
        append(frames, "Hello 1", Wiring.bytes(HelloCodec.encode(hello(true), 7)));
        append(frames, "Hello 2", Wiring.bytes(HelloCodec.encode(hello(false), 7)));
        append(frames, "Hello 3", completeHello());
        for (Map.Entry<String, Message> sample : samples().entrySet()) {
            append(frames, sample.getKey(), Wiring.bytes(List.of(sample.getValue())));
        }

        if (System.getProperty("frames.regenerate") != null) {
            Files.writeString(GOLDEN, frames);
        }
        assertThat(frames)
                .as("the bytes of a frame or a sample have changed; if that is intended, run"
                        + " mvn -q -pl zab-transport-netty -am test"
                        + " -Dtest=WireFormatTest -Dframes.regenerate -Dsurefire.failIfNoSpecifiedTests=false,"
                        + " and read the diff")
                .hasToString(Files.readString(GOLDEN));
    }

    @Test
    void decodesTheFramesInTheGoldenFile() throws Exception {
        Map<String, Message> samples = samples();
        int read = 0;
        for (Map.Entry<String, byte[]> frame : golden().entrySet()) {
            Message expected = samples.get(frame.getKey());
            if (expected != null) {
                byte[] bytes = frame.getValue();
                assertThat(Wiring.messages(bytes, bytes.length, bytes.length))
                        .as(frame.getKey())
                        .containsExactly(expected);
                read++;
            }
        }
        assertThat(read).isGreaterThan(30);
    }

    // ---- Golden file format: a name, then lines of hex

    private static void append(StringBuilder out, String name, byte[] bytes) throws NoSuchAlgorithmException {
        boolean whole = bytes.length <= WHOLE_BYTES_MAX;
        out.append(name).append(": ").append(bytes.length).append(" bytes");
        if (!whole) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            out.append(", SHA-256 ").append(HexFormat.of().formatHex(digest));
        }
        out.append('\n');
        int length = whole ? bytes.length : 2 * LINE_BYTES;
        for (int at = 0; at < length; at += LINE_BYTES) {
            out.append("  ")
                    .append(HexFormat.of().formatHex(bytes, at, Math.min(length, at + LINE_BYTES)))
                    .append('\n');
        }
    }

    /** Returns the frames that the file stores in full. */
    private static Map<String, byte[]> golden() throws IOException {
        Map<String, StringBuilder> hex = new LinkedHashMap<>();
        String name = "";
        for (String line : Files.readAllLines(GOLDEN)) {
            if (line.startsWith("  ")) {
                hex.getOrDefault(name, new StringBuilder()).append(line.strip());
            } else {
                name = line.substring(0, line.indexOf(':'));
                if (!line.contains("SHA-256")) {
                    hex.put(name, new StringBuilder());
                }
            }
        }
        Map<String, byte[]> frames = new LinkedHashMap<>();
        hex.forEach((frame, text) -> frames.put(frame, HexFormat.of().parseHex(text)));
        return frames;
    }
}
