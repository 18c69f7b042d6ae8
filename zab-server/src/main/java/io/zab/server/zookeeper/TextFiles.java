package io.zab.server.zookeeper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads small configuration files in the encodings that editors and shells save. */
final class TextFiles {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\x1A]");
    private static final Pattern SPACES = Pattern.compile("\\p{Zs}");

    private TextFiles() {}

    /** Returns the text without a byte order mark. {@code what} names the file in an error. */
    static String read(String what, Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (IOException e) {
            throw ZooConfig.invalid(
                    "Cannot read " + what + " " + file + ": " + reason(e) + ". Check the path and its permissions");
        }
        String text = decode(bytes);
        if (bytes.length > BYTES_MAX || text.indexOf(0) >= 0) {
            throw ZooConfig.invalid(
                    "Cannot read " + what + " " + file + ": it is not a text file of at most 1 MiB. Check the path");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "it does not exist";
        }
        return e instanceof FileSystemException || e.getMessage() == null ? e.toString() : e.getMessage();
    }

    private static String decode(byte[] bytes) {
        if (bytes.length >= 2) {
            if (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE || bytes[0] != 0 && bytes[1] == 0) {
                return new String(bytes, StandardCharsets.UTF_16LE);
            } else if (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF || bytes[0] == 0 && bytes[1] != 0) {
                return new String(bytes, StandardCharsets.UTF_16BE);
            }
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** Removes the invisible characters and outer spaces that pasting brings along. */
    static String clean(String text) {
        return SPACES.matcher(INVISIBLE.matcher(text).replaceAll(""))
                .replaceAll(" ")
                .strip();
    }
}
