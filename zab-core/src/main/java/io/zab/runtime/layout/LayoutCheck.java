package io.zab.runtime.layout;

import io.zab.codec.CodecLayout;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this release may read stored data, and words the refusal.
 *
 * @param change what has changed, and since when
 * @param data what this release would misread
 * @param remedy what to do if the change is a mistake
 * @param override what to do if it is correct, or null if nothing helps
 */
public record LayoutCheck(
        String change, String data, String remedy, @Nullable String override) {
    /** Returns why the reader must not read what the writer has stored while at most this version was active. */
    public Optional<String> refusal(CodecLayout reader, CodecLayout writer, int activeVersion) {
        return refusal(reader.misreadingsOfData(writer, activeVersion));
    }

    Optional<String> refusal(List<String> misreadings) {
        if (misreadings.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(change + ", so this release would misread " + data + ". " + remedy + ". "
                + String.join(". ", misreadings)
                + (override == null ? "" : ". If this release is the correct one, " + override));
    }
}
