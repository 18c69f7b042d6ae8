package io.zab.embedded.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads a small file. It is UTF-8 unless its byte order mark says otherwise. */
public final class TextFile {
    private static final int BYTES_MAX = 4 << 20;

    private TextFile() {}

    /**
     * Returns the text without the mark. Invalid bytes become U+FFFD, which the caller refuses outside comments.
     *
     * @throws IOException with a message that completes "the file". It omits the path, which may be a misplaced secret
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length <= BYTES_MAX) {
                return new String(bytes, charset(bytes)).replaceFirst("^\uFEFF", "");
            }
        } catch (NoSuchFileException _) {
            throw new IOException("does not exist. Give the path of a file");
        } catch (AccessDeniedException _) {
            throw new IOException("cannot be read. Give the user " + System.getProperty("user.name") + " read access");
        } catch (IOException e) {
            String reason = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
            throw new IOException("cannot be read: " + reason + ". Check the path");
        }
        throw new IOException("is larger than 4 MiB. Check the path");
    }

    /** The decoders of UTF-16 and UTF-32 take the byte order from the mark. */
    private static Charset charset(byte[] bytes) {
        int start = ByteBuffer.wrap(Arrays.copyOf(bytes, 4)).getInt();
        if (bytes.length >= 4 && (start == 0xFEFF || start == 0xFFFE0000)) {
            return Charset.forName("UTF-32");
        }
        return start >>> 16 == 0xFEFF || start >>> 16 == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
