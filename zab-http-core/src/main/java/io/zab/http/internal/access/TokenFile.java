package io.zab.http.internal.access;

import io.zab.concurrent.RelayedLogger;
import io.zab.embedded.internal.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A node's token file. After a reload exactly its valid lines apply, so a mistake on one line neither locks out the
 * other clients nor keeps a removed token valid. One thread reloads; any thread may read.
 */
final class TokenFile {
    private static final Logger LOG = RelayedLogger.of(TokenFile.class);

    private final Path path;
    private final String flag;
    private String applied;
    private @Nullable String seen;
    private volatile Tokens tokens;
    private volatile @Nullable String error;

    /** Loads the file, which must have a token and no invalid line. */
    TokenFile(Path path, String flag) throws IOException {
        this.flag = flag;
        this.path = path;
        this.applied = read(path);
        this.tokens = new Tokens(applied);
        if (tokens.problem() != null) {
            throw new IOException("the token file " + path + " " + tokens.problem());
        }
        if (isReadableByAll(path)) {
            LOG.warn("every user of this host can read the token file {}. Use mode 0600", path);
        }
    }

    private String read(Path path) throws IOException {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            // Opening a pipe could block forever.
            throw new IOException("the token file " + path + " is a directory, pipe or device. Use a regular file");
        }
        try {
            return TextFile.read(path);
        } catch (IOException e) {
            throw new IOException("the file of " + flag + " " + e.getMessage(), e);
        }
    }

    private static boolean isReadableByAll(Path path) {
        try {
            return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    /** Applies the file once two calls in a row have read the same text, so that a half-written file has no effect. */
    void reload() {
        String before = seen;
        String text;
        try {
            text = read(path);
        } catch (IOException e) {
            seen = null;
            report(e.getMessage() + ". The previous tokens stay valid");
            return;
        }
        seen = text;
        if (!text.equals(applied)) {
            if (!text.equals(before)) {
                return;
            }
            applied = text;
            tokens = new Tokens(text);
            LOG.info("reloaded the token file {}: {} tokens", path, tokens.size());
        }
        String problem = tokens.problem();
        report(problem == null ? null : "the token file " + path + " " + problem + ". Valid tokens: " + tokens.size());
    }

    private void report(@Nullable String problem) {
        if (problem != null && !problem.equals(error)) {
            LOG.warn("{}", problem);
        }
        error = problem;
    }

    Tokens tokens() {
        return tokens;
    }

    @Nullable
    String error() {
        return error;
    }
}
