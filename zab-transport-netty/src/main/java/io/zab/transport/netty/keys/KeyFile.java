package io.zab.transport.netty.keys;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;

/** The contents of a file of keys or certificates. Each read follows symbolic links again. */
public final class KeyFile {
    /** Several times the size of a bundle of all public authorities. */
    private static final int BYTES_MAX = 4 << 20;

    private final String role;
    private final Path path;
    private final byte[] bytes;

    public KeyFile(String role, Path path, byte[] bytes) {
        this.role = role;
        this.path = path;
        this.bytes = bytes;
    }

    /**
     * Reads a file.
     *
     * @param role what messages call the file, such as "key file"
     */
    static KeyFile read(String role, Path path) throws KeyException {
        String name = name(role, path);
        if (PemFiles.looksLikePem(path.toString())) {
            throw new KeyException(name + " was given as PEM text. Save the text in a file, and give that file's path");
        }
        byte[] bytes;
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                // Opening a pipe could block forever, and a pipe cannot be read again for a reload.
                throw new KeyException(name + (attributes.isDirectory() ? " is a directory" : " is a pipe or device")
                        + ". Give the path of a regular file");
            }
            try (InputStream in = Files.newInputStream(path)) {
                bytes = in.readNBytes(BYTES_MAX + 1);
            }
        } catch (NoSuchFileException _) {
            throw new KeyException(name
                    + (Files.isSymbolicLink(path) ? " is a symbolic link to a missing file" : " does not exist")
                    + (path.isAbsolute() ? "" : " (looked for " + path.toAbsolutePath() + ")")
                    + ". Create the file or correct the path");
        } catch (AccessDeniedException _) {
            throw new KeyException(name + " cannot be read: permission denied. Give the user "
                    + System.getProperty("user.name") + " read access to it");
        } catch (IOException e) {
            throw new KeyException(name + " cannot be read: " + e + ". Check the path and the file system");
        }
        if (bytes.length == 0) {
            throw new KeyException(name + " is empty. Write or copy the file again");
        }
        if (bytes.length > BYTES_MAX) {
            throw new KeyException(name + " is larger than 4 MiB, which is too large for keys. Correct the path");
        }
        return new KeyFile(role, path, bytes);
    }

    /** Names a file for messages. It omits a path that is really the file's contents, which may be a private key. */
    static String name(String role, Path path) {
        return "the " + role + (PemFiles.looksLikePem(path.toString()) ? "" : " " + path);
    }

    Path path() {
        return path;
    }

    byte[] bytes() {
        return bytes;
    }

    String digest() {
        return Certificates.sha256(bytes);
    }

    /** Returns a warning if every user of this host may read the file. */
    List<String> permissionWarnings() {
        Set<PosixFilePermission> permissions;
        try {
            permissions = Files.getPosixFilePermissions(path);
        } catch (IOException | UnsupportedOperationException _) {
            return List.of(); // The file system has no modes, or the file was just replaced.
        }
        if (!permissions.contains(PosixFilePermission.OTHERS_READ)) {
            return List.of();
        }
        int mode = 0;
        for (PosixFilePermission permission : PosixFilePermission.values()) {
            mode = mode << 1 | (permissions.contains(permission) ? 1 : 0);
        }
        return List.of(this + " has mode 0" + Integer.toOctalString(mode) + ", so every user of this host can read the"
                + " private key. Use mode 0600, or defaultMode 0440 with an fsGroup for a Kubernetes secret");
    }

    /** Returns an exception whose message is this file's name followed by {@code problem}. */
    KeyException error(String problem) {
        return new KeyException(this + " " + problem);
    }

    @Override
    public String toString() {
        return name(role, path);
    }
}
