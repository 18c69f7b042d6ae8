package io.zab.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognises the files that are commonly given in place of a backup, by their first bytes. */
final class ForeignFile {
    private static final int START_BYTES = 4100;
    static final String BACKUP = "ZSN";
    private static final String INCOMPLETE = "is not a complete backup: ";
    private static final String DOWNLOAD =
            ". Read it, correct the address or credentials, and download the backup again";
    private static final String SALVAGE = " of a data directory, not a backup. Salvage the whole directory to get one";
    private static final String OTHER_SYSTEM = ", not a backup of zab. Copy its data through the API instead";
    private static final String TEXT_START = "(\\xEF\\xBB\\xBF)?\\s*+";

    private record Kind(Pattern start, String description) {
        Kind(String start, String description) {
            this(Pattern.compile(start, Pattern.DOTALL), description);
        }
    }

    /** The first match decides. A tar archive is first, because it starts with an arbitrary file name. */
    private static final List<Kind> KINDS = List.of(
            new Kind(".{257}ustar", archive("tar", "tar -xf")),
            new Kind("\\x1F\\x8B", compressed("gzip", "gzip -dc")),
            new Kind("\\x28\\xB5\\x2F\\xFD|[\\x50-\\x5F]\\x2A\\x4D\\x18", compressed("zstd", "zstd -dc")),
            new Kind("\\xFD7zXZ", compressed("xz", "xz -dc")),
            new Kind("BZh[1-9]", compressed("bzip2", "bzip2 -dc")),
            new Kind("\\x04\\x22\\x4D\\x18", compressed("lz4", "lz4 -dc")),
            new Kind("PK(\\x03\\x04|\\x05\\x06)", archive("zip", "unzip")),
            new Kind("7z\\xBC\\xAF", archive("7z", "7z x")),
            new Kind(
                    "Salted__|age-encryption|-----BEGIN (PGP|AGE)",
                    "is encrypted. Decrypt it with the tool that encrypted it, and use the result"),
            new Kind("WlNO", "is a backup in Base64. Decode it with base64 -d, and use the result"),
            new Kind("ZAB[\\x01\\x02]", "is a log segment" + SALVAGE),
            new Kind(
                    "ZCL",
                    "is a log file of continuous backups, which needs the files beside it. Give the cluster's folder"),
            new Kind("(\\x00{4096})?ZME\\x01", "is the meta file" + SALVAGE),
            new Kind("zab data directory\n", "is the identity file" + SALVAGE),
            new Kind("ZKSN", "is a ZooKeeper snapshot" + OTHER_SYSTEM),
            new Kind("ZKLG", "is a ZooKeeper transaction log" + OTHER_SYSTEM),
            new Kind(".{16}\\xED\\xDA\\x0C\\xED", "is an etcd snapshot or another bbolt database" + OTHER_SYSTEM),
            new Kind(
                    "\\xFF\\xFE|\\xFE\\xFF",
                    INCOMPLETE + "it is UTF-16 text, as a redirection in PowerShell writes it. Download the backup"
                            + " again, directly into a file"),
            new Kind(
                    "HTTP/[0-9]",
                    INCOMPLETE + "it starts with HTTP headers. Download the backup again without them (no curl -i)"),
            new Kind(TEXT_START + "<", INCOMPLETE + "it is an HTML or XML page, probably an error page" + DOWNLOAD),
            new Kind(TEXT_START + "[{\\[\"]", INCOMPLETE + "it is JSON, probably an error response" + DOWNLOAD),
            new Kind("\\x00++\\z", INCOMPLETE + "it starts with only zeros, as an unfinished copy does. Copy it again"),
            new Kind("[^\\x00-\\x08\\x0E-\\x1F]++\\z", INCOMPLETE + "it is text, perhaps an error message" + DOWNLOAD));

    private ForeignFile() {}

    private static String compressed(String format, String command) {
        return "is compressed with " + format + ". Decompress it with " + command
                + " < FILE > BACKUP, and use the result";
    }

    private static String archive(String format, String command) {
        return "is a " + format + " archive. Extract it with " + command
                + " FILE, and use the backup in it. If it holds a data directory, salvage that";
    }

    /** Returns what the file is and what to do, to follow its name in a sentence, or null if it starts like a backup. */
    static @Nullable String describe(DiskFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(START_BYTES);
        file.read(0, bytes);
        String start = new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
        if (start.isEmpty()) {
            return INCOMPLETE + "it is empty. Download or copy it again, and check the exit status and the free space";
        }
        if (start.startsWith(BACKUP) || BACKUP.startsWith(start)) {
            return null;
        }
        return KINDS.stream()
                .filter(kind -> kind.start.matcher(start).lookingAt())
                .map(Kind::description)
                .findFirst()
                .orElse(INCOMPLETE + "it is another kind of file, or its first bytes were overwritten. Check the path,"
                        + " decrypt or unpack the file if necessary, or use another copy");
    }
}
