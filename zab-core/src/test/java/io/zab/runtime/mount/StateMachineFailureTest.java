package io.zab.runtime.mount;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.Codec;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;

class StateMachineFailureTest {
    private static final ZoneId PARIS = ZoneId.of("Europe/Paris");

    record Office(ZoneId zone) {}

    record Meeting(ZonedDateTime start) {}

    private static <T> String advice(Class<T> type, T value, String storedZone) throws IOException {
        Codec<T> codec = Codec.records(type);
        byte[] stored = new String(codec.encode(value), ISO_8859_1)
                .replace(PARIS.getId(), storedZone)
                .getBytes(ISO_8859_1);
        return StateMachineFailure.adviseOnDecoding(catchThrowable(() -> codec.decode(stored)), "other");
    }

    @Test
    void advisesANewerJdkForAnUnknownTimeZone() throws IOException {
        assertThat(advice(Office.class, new Office(PARIS), "Mars/Olympus")).contains("newer JDK");
        assertThat(advice(Meeting.class, new Meeting(Instant.EPOCH.atZone(PARIS)), "Mars/Olympus"))
                .contains("newer JDK");
    }

    @Test
    void advisesNoJdkForTextThatCannotNameATimeZone() throws IOException {
        assertThat(advice(Office.class, new Office(PARIS), "Europe?Paris")).isEqualTo("other");
    }
}
