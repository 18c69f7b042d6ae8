package io.zab.server.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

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
        try (BOMInputStream in = BOMInputStream.builder()
                .setPath(file)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get()) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length <= BYTES_MAX) {
                return new String(bytes, Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"));
            }
        } catch (NoSuchFileException e) {
            throw new IOException("does not exist. Give the path of a file");
        } catch (AccessDeniedException e) {
            throw new IOException("cannot be read. Give the user " + System.getProperty("user.name") + " read access");
        } catch (IOException e) {
            String reason = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
            throw new IOException("cannot be read: " + reason + ". Check the path");
        }
        throw new IOException("is larger than 4 MiB. Check the path");
    }
}
