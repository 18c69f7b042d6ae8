package io.zab.server.cli;

import io.zab.http.internal.records.InvalidEntryException;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads text as editors and shells save it: UTF-8, or UTF-16 after a byte order mark, with any of the three line endings. It
 * decodes each line alone, so that an error belongs to its line.
 */
final class JsonLines {
    /** No node accepts a longer request. */
    private static final int LINE_BYTES_MAX = 64 << 20;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final int unitBytes;
    private final boolean littleEndian;
    private final byte[] buffer = new byte[64 << 10];
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private int position;
    private int limit;
    private long number;
    private boolean afterReturn;

    JsonLines(InputStream in) throws IOException {
        this.in = in;
        limit = in.readNBytes(buffer, 0, buffer.length);
        int mark = (buffer[0] & 0xFF) << 8 | (buffer[1] & 0xFF);
        littleEndian = mark == 0xFFFE;
        unitBytes = littleEndian || mark == 0xFEFF ? 2 : 1;
        decoder = (unitBytes == 1
                        ? StandardCharsets.UTF_8
                        : littleEndian ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE)
                .newDecoder();
    }

    /** @param file {@code -} for stdin */
    static InputStream open(String file) {
        try {
            return file.equals("-") ? System.in : new FileInputStream(file);
        } catch (FileNotFoundException e) {
            throw new CommandFailed(ExitStatus.MISUSED, "Cannot read " + Terminal.escape(e.getMessage()));
        }
    }

    /** Returns the number of the line that was read last, from 1. */
    long number() {
        return number;
    }

    /**
     * Returns the next line that is not blank, or null at the end.
     *
     * @throws InvalidEntryException if it is too long, or its bytes are not text
     */
    @Nullable
    String next() throws IOException {
        while (fill()) {
            number++;
            String text = readLine();
            if (!text.isBlank()) {
                return text;
            }
        }
        return null;
    }

    /** Returns all further lines as one text. */
    String rest() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String text = next(); text != null; text = next()) {
            requireRoom(all.append(text).append('\n').length());
        }
        return all.toString();
    }

    /** Returns false at the end of the input. The buffer's length is even, so no unit of UTF-16 is split. */
    private boolean fill() throws IOException {
        if (position >= limit) {
            limit = in.readNBytes(buffer, 0, buffer.length);
            position = 0;
        }
        return position < limit;
    }

    private int unitAt(int at) {
        if (unitBytes == 1) {
            return buffer[at];
        }
        return at + 1 == limit
                ? -1
                : littleEndian ? buffer[at + 1] << 8 | buffer[at] : buffer[at] << 8 | buffer[at + 1];
    }

    private int endOfLine(int start) {
        int at = start;
        for (int end = limit, step = unitBytes; at < end; at += step) {
            int unit = unitAt(at);
            if (unit == '\n' || unit == '\r') {
                break;
            }
        }
        return at;
    }

    private String readLine() throws IOException {
        if (afterReturn && unitAt(position) == '\n') {
            position += unitBytes;
        }
        line.reset();
        boolean ended = false;
        while (!ended && fill()) {
            int start = position;
            position = endOfLine(start);
            line.write(buffer, start, Math.min(position, limit) - start);
            requireRoom(line.size());
            ended = position < limit;
        }
        afterReturn = ended && unitAt(position) == '\r';
        position += unitBytes;
        try {
            String text = decoder.decode(ByteBuffer.wrap(line.toByteArray())).toString();
            // Files that were joined have a mark each.
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException _) {
            throw new InvalidEntryException("the text is not " + decoder.charset() + ". Save the file as UTF-8");
        }
    }

    private static void requireRoom(int bytes) {
        if (bytes > Math.min(LINE_BYTES_MAX, Runtime.getRuntime().maxMemory() / 16)) {
            throw new InvalidEntryException("the text is too long for one entry");
        }
    }
}
