package io.zab.testkit;

import io.zab.Codec;
import io.zab.Replicated;
import io.zab.codec.CodecLayout;
import io.zab.codec.RecordSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Checks that a release can share its commands, snapshots and queue messages with the releases before it.
 *
 * <p>The check takes every version in the file for released, so it rejects a second addition to a version that you have
 * not released yet. Restore the file of your last release, and run the test again.
 */
public final class Layouts {
    private static final String HEADER = "# Layouts.assertCompatible maintains this file. Commit it with your code.\n";

    /** Every update changes this line, so the updates of two branches conflict. Files of 0.7.0 lack it. */
    private static final Pattern CHECKSUM = Pattern.compile("(?m)^# Checksum ([0-9a-f]{8})");

    private Layouts() {}

    /**
     * Compares the layout of a record codec with the one in a file of your repository. It accepts renames, and additions
     * that are marked with a higher version than any in the file. It then updates the file, so that it protects the
     * additions too. If the file is missing, it writes it and fails, so that a wrong path cannot pass on a build server.
     * It also fails if the layout in the file was merged or edited, which could hide the reuse of a released version.
     *
     * @param codec a codec from {@link Codec#records}
     * @throws AssertionError for any other change; the message names each component and its fix
     * @throws IllegalArgumentException if the codec is not a record codec
     * @throws UncheckedIOException if the file cannot be read or written
     */
    public static void assertCompatible(Codec<?> codec, Path file) {
        CodecLayout layout = CodecLayout.of(codec)
                .orElseThrow(() -> new IllegalArgumentException("The codec "
                        + codec.getClass().getName() + " has no known layout. Pass a codec from Codec.records"));
        assertCompatible(layout, file);
    }

    /**
     * Like {@link #assertCompatible(Codec, Path)}, for the maps, keys and values of a replicated record. It also accepts a
     * new enum constant. Store that only once all nodes have it, because an older node cannot read such an entry.
     */
    public static void assertCompatible(Replicated<?> record, Path file) {
        assertCompatible(RecordSchema.of(record.type()).layout(), file);
    }

    private static void assertCompatible(CodecLayout layout, Path file) {
        Path absolute = file.toAbsolutePath();
        try {
            if (Files.notExists(absolute)) {
                Files.createDirectories(absolute.getParent());
                Files.writeString(absolute, textOf(layout));
                throw new AssertionError("The layout file " + absolute
                        + " was missing, and has been written. Commit it, and run the test again");
            }
            CodecLayout recorded = read(absolute);
            List<String> changes = layout.unsafeChangesSince(recorded);
            if (!changes.isEmpty()) {
                throw new AssertionError("The records are incompatible with the layout in " + absolute + ":\n- "
                        + String.join(".\n- ", changes)
                        + ".\nIf the file's layout was never released, restore the file of your last release."
                        + " To accept a change that you have made safe, delete the file.");
            }
            if (!layout.equals(recorded)) {
                Files.writeString(absolute, textOf(layout));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot use the layout file " + absolute + ": " + e, e);
        }
    }

    private static String textOf(CodecLayout layout) {
        return HEADER + "# Checksum " + checksumOf(layout)
                + ". After a merge conflict, restore the file of your last release.\n" + layout;
    }

    private static String checksumOf(CodecLayout layout) {
        CRC32 checksum = new CRC32();
        checksum.update(layout.toString().getBytes(StandardCharsets.UTF_8));
        return "%08x".formatted(checksum.getValue());
    }

    private static CodecLayout read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        // Windows PowerShell writes UTF-16 with a byte order mark, whose bytes never occur in UTF-8.
        boolean wide = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE;
        String text = wide ? new String(bytes, StandardCharsets.UTF_16) : Files.readString(file);
        try {
            CodecLayout layout = CodecLayout.parse(text);
            if (CHECKSUM.matcher(text)
                    .results()
                    .anyMatch(found -> !found.group(1).equals(checksumOf(layout)))) {
                throw new AssertionError(
                        "The layout in " + file + " does not match its checksum, so it was merged or edited."
                                + " That can hide the reuse of a released version. Restore the file of your last release, and run the test again");
            }
            return layout;
        } catch (IllegalArgumentException e) {
            throw new AssertionError(
                    "Cannot read " + file + ": " + e.getMessage() + ". Restore the file of your last release", e);
        }
    }
}
