package io.zab.embedded.internal.client;

import io.zab.embedded.internal.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the files that hold tokens, in the forms in which editors and shells save them. */
public final class TokenText {
    public static final String SYNTAX = "16 to 1024 letters, digits or characters of -._~+/=";

    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/=-]{16,1024}");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\x00\\x1A]");
    private static final Pattern COMMENT = Pattern.compile("^[\\p{IsWhite_Space}\"']*(;|//).*|#.*", Pattern.DOTALL);
    private static final Pattern SEPARATORS = Pattern.compile("[,:|\"'\u2018\u2019\u201C\u201D\\p{IsWhite_Space}]+");

    private TokenText() {}

    /**
     * Returns the text of a client's file, which is UTF-8 unless it has the byte order mark of UTF-16.
     *
     * @throws IOException with a message that completes "the file". It omits the path, which may be a misplaced token
     */
    public static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException e) {
            throw new IOException("does not exist. Give the path of a file, not a token");
        } catch (AccessDeniedException e) {
            throw new IOException("cannot be read. Give the user " + System.getProperty("user.name") + " read access");
        } catch (IOException e) {
            String reason = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
            throw new IOException("cannot be read: " + reason + ". Check the path");
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException("is larger than 4 MiB. Check the path");
        }
        return new String(bytes, charset(bytes));
    }

    private static Charset charset(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }

    /** Returns the words of each line. A blank line or a comment has none. */
    public static List<List<String>> lines(String text) {
        return INVISIBLE
                .matcher(text)
                .replaceAll("")
                .lines()
                .map(line -> SEPARATORS
                        .splitAsStream(COMMENT.matcher(line).replaceFirst(""))
                        .filter(word -> !word.isEmpty())
                        .toList())
                .toList();
    }

    public static boolean isToken(String word) {
        return TOKEN.matcher(word).matches();
    }

    /**
     * Returns a client's token. The text may also be a copy of its line in a node's file.
     *
     * @throws IllegalArgumentException with a message that completes the name of the text's source
     */
    public static String single(String text) {
        List<List<String>> lines =
                lines(text).stream().filter(words -> !words.isEmpty()).toList();
        if (lines.size() != 1) {
            throw new IllegalArgumentException(
                    lines.isEmpty() ? "holds no token" : "has " + lines.size() + " lines. Keep only one token");
        }
        String token = lines.get(0).get(0);
        if (TypedText.isUndecodable(token)) {
            throw new IllegalArgumentException(TypedText.UNDECODABLE.strip());
        } else if (!isToken(token)) {
            throw new IllegalArgumentException("does not start with a token, which has " + SYNTAX);
        }
        return token;
    }
}
